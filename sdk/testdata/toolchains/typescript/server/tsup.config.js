// The bundle has the workflow, dayjs and Pawl.
export default { entry: ['main.js'], format: 'esm', target: 'node26', minify: true, noExternal: ['@bookings/flows', 'dayjs', 'pawl'] }
