// Delays each frame by pause() milliseconds, as a slow machine would.
const { setTimeout: after, requestAnimationFrame: inNextFrame } = window;
const wanted = new Set();
window.requestAnimationFrame = (draw) => {
  const id = after(() => inNextFrame((at) => wanted.delete(id) && draw(at + skipped)), pause());
  wanted.add(id);
  return id;
};
window.cancelAnimationFrame = (id) => wanted.delete(id);

// While a test waits, the page's clock skips ahead (pace.rs), as if a frame had taken long.
let skipped = 0;
const clock = performance.now.bind(performance);
performance.now = () => clock() + skipped;
window.skip = (ms) => { skipped += ms };
