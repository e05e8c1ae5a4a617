<script>
  import { toStore } from "./svelte-live.ts";

  let { team, isDone = false } = $props();
  const todos = $derived(toStore(team.tables.todos.query({ where: { isDone } })));
</script>

{#if $todos.error}
  <p role="alert">{$todos.error.message}</p>
{:else if !$todos.isReady}
  <p>Loading…</p>
{:else}
  {#each $todos.value as todo (todo.id)}
    <label><input type="checkbox" checked={todo.isDone} onchange={() => todo.$set({ isDone: !todo.isDone })} />{todo.title}</label>
  {/each}
{/if}
