// Each frame comes after a pause(), as on a slow machine.
const { setTimeout: after, requestAnimationFrame: inNextFrame } = window;
const wanted = new Set();
window.requestAnimationFrame = (draw) => {
  const id = after(() => inNextFrame((at) => wanted.delete(id) && draw(at)), pause());
  wanted.add(id);
  return id;
};
window.cancelAnimationFrame = (id) => wanted.delete(id);
