// The dialog that sets whether a collection keeps versions, and for how long.
import type { Collection } from '../../api/generated'
import { send } from '../../api/http'
import { Confirm } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { Field, FormDialog, Select, type Fields } from '../../parts/formdialog'
import { bytes, plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { exactSpan, parseSpan } from '../../words/time'
import { nameForCommand } from './names'

const counts = [['keepLast', 'Newest versions'], ['keepHourly', 'Hours'], ['keepDaily', 'Days'], ['keepWeekly', 'Weeks'], ['keepMonthly', 'Months'], ['keepYearly', 'Years']] as const
const ruleFields = ['keepWithin' as const, ...counts.map(([name]) => name)]

/** Text that is no number here is left for the node to read or to refuse. */
type Rule = Record<(typeof ruleFields)[number], number | string>

function ruleOf(fields: Fields): Rule {
  const within = fields.keepWithin ?? '0'
  const numbers = counts.map(([name]) => [name, /^\d*$/.test(fields[name] ?? '') ? Number(fields[name] ?? 0) : fields[name]])
  return { ...Object.fromEntries(numbers), keepWithin: parseSpan(within, 0) || (within === '0' ? 0 : within) }
}

function withinText(c: Collection): string {
  return c.keepWithin ? exactSpan(c.keepWithin).replace(' ', '') : ''
}

/** An empty rule keeps every version. */
function keepsLess(rule: Rule, c: Collection): boolean {
  if (ruleFields.every((name) => rule[name] === 0)) return false
  return ruleFields.every((name) => !c[name]) || ruleFields.some((name) => !(Number(rule[name]) >= c[name]))
}

function askToPrune(c: Collection, rule: Rule, save: () => Promise<void>): void {
  const options = ruleFields.filter((name) => rule[name] !== c[name])
    .map((name) => [name.replace(/[A-Z]/, (letter) => '-' + letter.toLowerCase()), name === 'keepWithin' && typeof rule[name] === 'number' ? `${rule[name]}s` : rule[name]])
  ask(
    <Confirm
      title={`Keep fewer versions of ${shown(c.name)}?`}
      lost={[`The old versions that the new rule does not select, at once. The collection has ${plural(c.oldVersions, 'old version')} (${bytes(c.oldVersionsSize)}).`]}
      kept={['The current files, and locked versions.']}
      name={c.name}
      verb="Save and delete"
      command={weir('collection change', [nameForCommand(c)], Object.fromEntries(options))}
      run={save}
      done="The version settings were saved."
    />,
  )
}

export function askVersionSettings(c: Collection): void {
  const run = async (fields: Fields) => {
    const rule = ruleOf(fields)
    const save = async () => {
      await send<Collection>('PATCH', `/collections/${c.id}`, { ...rule, versions: fields.versions === 'on' })
    }
    return c.oldVersions > 0 && keepsLess(rule, c) ? () => askToPrune(c, rule, save) : save()
  }
  const options: [string, string][] = [['on', 'Yes'], ['off', c.versioning === 'off' ? 'No' : 'No, but leave the kept versions']]
  ask(
    <FormDialog title={`Versions of ${shown(c.name)}`} verb="Save" run={run}>
      <Select label="Keep replaced and deleted files" name="versions" options={c.versioning === 'on' ? options : options.reverse()} />
      <Field label="Keep every version for" name="keepWithin" value={withinText(c)} hint="For example 30d" />
      {c.warning && <p role="status">{c.warning}</p>}
      <p>Also keep the newest versions of each file, and the state at the end of so many past periods:</p>
      <div class="fields">{counts.map(([name, label]) => <Field key={name} label={label} name={name} value={c[name] ? String(c[name]) : ''} />)}</div>
      <p class="quiet">If all fields are empty, every version is kept. Otherwise old versions that no field selects are deleted.</p>
    </FormDialog>,
  )
}
