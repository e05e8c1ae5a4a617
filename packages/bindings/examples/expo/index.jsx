import { problemOf } from "@lattice/app";
import { TeamProvider, useJoin, useRows, useTeam } from "@lattice/react";
import { registerRootComponent } from "expo";
import { useState } from "react";
import { Alert, Button, ScrollView, Text, TextInput } from "react-native";
import { app, device } from "./app.js";

function Join({ startAgain }) {
  const { join, isJoining, error } = useJoin();
  if (error && problemOf(error).code === "identity-missing")
    return (
      <>
        <Text>
          This phone lacks the key to its copy of the list. Delete the copy, and join again. Changes that only
          this copy has are then lost.
        </Text>
        <Button title="Delete the copy" onPress={startAgain} />
      </>
    );
  return (
    <>
      <TextInput
        placeholder="Paste an invite"
        onSubmitEditing={({ nativeEvent }) => join(nativeEvent.text)}
      />
      <Text>{isJoining ? "Joining…" : error?.message}</Text>
    </>
  );
}

function Todos() {
  const { todos } = useTeam(app).tables;
  const open = useRows(todos, { where: { done: false } });
  return (
    <>
      <TextInput
        placeholder="What is to do?"
        onSubmitEditing={({ nativeEvent }) => todos.insert({ title: nativeEvent.text, done: false })}
      />
      {open.map(({ id, title }) => (
        <Button key={id} title={title} onPress={() => todos.update(id, { done: true })} />
      ))}
    </>
  );
}

function Root() {
  const [start, setStart] = useState(0);
  const startAgain = () =>
    device.signOut({ force: true }).then(
      () => setStart(start + 1),
      ({ message }) => Alert.alert(message),
    );
  return (
    <ScrollView contentInsetAdjustmentBehavior="automatic">
      <TeamProvider key={start} app={app} noTeam={<Join startAgain={startAgain} />}>
        <Todos />
      </TeamProvider>
    </ScrollView>
  );
}

registerRootComponent(Root);
