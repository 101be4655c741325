// The FFS pages, which are downloaded together when the first of them is opened.
export { InstancePage } from './instance'
export { InstancesPage } from './instances'
export { SchedulersPage } from './schedulers'
export { NodeDefaultPage } from './settings'
