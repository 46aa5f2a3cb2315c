export { default, execute } from '../delayed-job-varies/target.ts';
