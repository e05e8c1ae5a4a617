<script setup>
import { useLive } from "./vue-live.ts";

const props = defineProps({ team: Object, isDone: Boolean });
const todos = useLive(() => props.team.tables.todos.query({ where: { isDone: props.isDone } }));
</script>

<template>
  <p v-if="todos.error" role="alert">{{ todos.error.message }}</p>
  <p v-else-if="!todos.isReady">Loading…</p>
  <label v-for="todo in todos.value" v-else :key="todo.id">
    <input type="checkbox" :checked="todo.isDone" @change="todo.$set({ isDone: !todo.isDone })" />{{
      todo.title
    }}
  </label>
</template>
