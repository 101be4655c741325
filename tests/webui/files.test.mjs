// Files: added, found, opened, changed, deleted. In a real Chromium
// over the mock of the API.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after } from 'node:test'
import { test } from './cases.mjs'
import * as make from './mock/names.mjs'
import { World } from './mock/world.mjs'
import * as scenes from './scenes.mjs'
import { goTo, mock, onStage, page, reads, says, show, soon, text, until } from './stage.mjs'

const MiB = 2 ** 20
const folder = mkdtempSync(join(tmpdir(), 'weir-webui-files-'))
after(() => rmSync(folder, { recursive: true, force: true }))
onStage()

test('new rows wait while the pointer is over the list', async () => {
  const world = await show(scenes.done(), '/files')
  await page.locator('.grid .body .tr').nth(1).hover()
  const first = await text('.grid .body .tr:first-child .file-name')
  world.addContent('late-one.bin', MiB)
  world.addContent('late-two.bin', MiB)
  await page.waitForSelector('.fresh')
  await until(() => document.querySelector('.fresh').textContent.startsWith('Show 2 new items'))
  await soon(() => text('.grid .body .tr:first-child .file-name'), first)
  await page.locator('.fresh').click()
  await until(() => document.querySelector('.grid .body').textContent.includes('late-two.bin'))
})

test('files that are dropped go into a collection, unless a folder is synced to it', async () => {
  const world = await show(scenes.empty(), '/')
  const data = await page.evaluateHandle(() => {
    const d = new DataTransfer()
    for (let i = 0; i < 3; i++) d.items.add(new File(['x'.repeat(1000 + i)], `dropped-${i}.txt`))
    return d
  })
  await page.dispatchEvent('body', 'dragenter', { dataTransfer: data })
  await page.waitForSelector('.veil')
  await page.dispatchEvent('body', 'drop', { dataTransfer: data })
  await until(() => document.querySelectorAll('.job.done').length === 3)
  assert.deepEqual(mock.uploadedPaths, [0, 1, 2].map((i) => `my-files/dropped-${i}.txt`))
  scenes.collection(world, 'my-files')
  await page.dispatchEvent('body', 'drop', { dataTransfer: data })
  await says('.job.failed', 'A folder is synced to the collection my-files.')
  assert.equal(mock.uploadedPaths.length, 3)
})

test('a folder that is chosen for a bucket becomes one content with its paths', async () => {
  const world = scenes.working()
  await show(world, `/buckets/${[...world.tables.buckets.values()].find((b) => b.name && b.ready === 'open').id}`)
  const dir = join(folder, 'journal')
  for (const year of ['1998', '1999']) {
    mkdirSync(join(dir, year), { recursive: true })
    for (let i = 0; i < 4; i++) writeFileSync(join(dir, year, `page ${i} ü.txt`), 'words '.repeat(i + 1))
  }
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), page.getByRole('button', { name: 'Add folder' }).click()])
  await chooser.setFiles(dir)
  await page.waitForSelector('.job.done')
  const c = [...world.tables.contents.values()].pop()
  assert.deepEqual([c.name, c.files], ['journal', 8])
  await page.locator('.job.done a').click()
  await page.getByRole('link', { name: 'Browse files' }).click()
  await page.getByRole('link', { name: '1999' }).click()
  await page.getByRole('button', { name: 'page 2 ü.txt', exact: true }).click()
  await page.waitForSelector('.preview pre')
  await reads('.preview pre', /the bytes of 1999\/page 2 ü\.txt/)
})

test('a folder inside a content has its own CID, and says what it is a part of', async () => {
  const world = await show(scenes.done(), '/')
  await goTo(`/files/${scenes.idOf(world, 'photographs')}/2024`)
  await page.waitForSelector(`.answer .more [data-cid="bafybei${'b'.repeat(52)}"]`)
  await reads('.answer .more', /Part of photographs \(102 MiB\)/)
  assert.equal(await page.locator('.answer .opener').count(), 0)
})

test('a folder is downloaded as an archive, also one that holds a single file', async () => {
  const world = scenes.empty()
  const id = world.addContent('letters', 60, { tree: [{ name: 'read me.txt', type: 'file', size: 60, cid: make.rawCid() }] })
  world.put('contents', { ...world.tables.contents.get(id), cid: make.cid() })
  await show(world, '/files')
  await page.waitForSelector(`.grid .file-name a[href="#/files/${id}"]`)
  const choose = async (name) => {
    await page.getByRole('button', { name: 'Actions for' }).first().click()
    await page.getByRole('menuitem', { name, exact: true }).click()
  }
  const [archive] = await Promise.all([page.waitForEvent('download'), choose('Download as .tar')])
  assert.equal(archive.suggestedFilename(), 'letters.tar')
  await goTo(`/files/${id}`)
  await page.waitForSelector('.grid .file-name button')
  const [file] = await Promise.all([page.waitForEvent('download'), page.locator('.grid .opener').click().then(() => page.getByRole('menuitem', { name: 'Download', exact: true }).click())])
  assert.equal(file.suggestedFilename(), 'read me.txt')
  mock.get_contents = ({ res }) => res.writeHead(404, { 'Content-Type': 'application/problem+json' }).end('{"code":"not-found","detail":"There is no such thing."}')
  await page.locator('.grid .opener').click()
  await page.getByRole('menuitem', { name: 'Download', exact: true }).click()
  await says('.toast', 'There is no such thing.')
})

test('deleting says what is lost and what stays, and needs the name typed', async () => {
  const world = await show(scenes.done(), '/files')
  await page.locator('.tr', { hasText: 'photographs' }).locator('.opener').click()
  await page.getByRole('menuitem', { name: 'Delete…' }).click()
  await reads('dialog', /What will be lost[\s\S]*102 MiB[\s\S]*What will be kept[\s\S]*6 copies\. Providers keep/)
  await says('dialog', `weir rm ${scenes.idOf(world, 'photographs')}`) // a CID would mean its twins, too
  const button = page.getByRole('button', { name: 'Delete' })
  assert.ok(await button.isDisabled())
  await page.locator('dialog input').fill('photographs')
  await button.click()
  await page.waitForSelector('dialog', { state: 'detached' })
  await page.mouse.move(5, 5)
  await until(() => !document.querySelector('.grid .body').textContent.includes('photographs'))
  assert.equal([...world.tables.contents.values()].find((c) => c.name === 'photographs').state, 'removed')
})

test('a content that is not safe cannot be offloaded, and says why', async () => {
  await show(scenes.working(), '/files')
  await page.locator('.tr', { hasText: 'thesis.pdf' }).locator('.opener').click()
  const item = page.getByRole('menuitem', { name: 'Offload…' })
  assert.equal(await item.getAttribute('aria-disabled'), 'true')
  assert.match(await item.getAttribute('title'), /may be the only one/)
})

test('what strangers stored is shown as text and never runs', async () => {
  const world = scenes.empty()
  const tree = [{ name: 'evil.html', type: 'file', size: 60, cid: 'bafkrei' + 'x'.repeat(52) }]
  const name = '<img src=x onerror=window.ran=1>'
  const id = world.addContent(name, 60, { files: 2, tree })
  await show(world, `/files/${id}`)
  mock.bytes = (res) => res.end('<script>window.ran = true</script><b>bold</b>')
  await page.getByRole('button', { name: 'evil.html', exact: true }).click()
  await page.waitForSelector('.preview pre')
  await reads('.preview pre', /<script>window\.ran/)
  await reads('h1', /onerror/)
  assert.equal(await page.evaluate(() => window.ran), undefined)
})

test('where the rest of a long list got an error, it can be asked for again', async () => {
  const world = new World()
  for (let i = 0; i < 450; i++) world.addContent(`page-${i}.txt`, 1000)
  let broken = true
  await show(world, '/')
  await page.route('**/contents?*after=*', (route) => (broken ? route.fulfill({ status: 500, json: { code: 'io', detail: 'A record could not be read.' } }) : route.continue()))
  await goTo('/files')
  await reads('.table .foot', /200|The remaining rows could not be loaded\. A record could not be read\./)
  broken = false
  await page.locator('.table .foot').getByRole('button', { name: 'Try again' }).click()
  await reads('.table .foot', /^450 items$/)
})

test('contents that come into a filtered list together are asked for together', async () => {
  const world = new World()
  for (let i = 0; i < 300; i++) world.addContent(`page-${i}.txt`, 1000)
  world.assign()
  await show(world, '/files?state=packed')
  await says('main', 'No matching names.')
  const asked = []
  page.on('request', (r) => /contents(\/|\?id=)/.test(r.url()) && asked.push(r.url()))
  world.close([...world.tables.buckets.values()][0].id)
  world.packReady()
  await reads('.table .foot', /^300 contents$/)
  await until(() => document.querySelector('.grid .body .six'))
  assert.ok(asked.length <= 6, `${asked.length} questions for 300 contents`)
})

test('a list of many contents draws only what is seen, and loads as it is scrolled', async () => {
  const world = new World()
  const id = world.addContent('one', 1000)
  const one = world.tables.contents.get(id)
  for (let i = 0; i < 6000; i++) {
    const key = `c${String(i).padStart(7, '0')}`
    world.tables.contents.set(key, { ...one, id: key, name: `file-${i}`, created: one.created + i, size: i === 3000 ? 5 * MiB : 1000 })
  }
  await show(world, '/files')
  await until(() => Number(document.querySelector('p.foot')?.textContent.replace(/\D/g, '')) >= 2000)
  await reads('.grid .body .tr:first-child', /file-5999/)
  assert.ok((await page.locator('.grid .body .tr').count()) < 80)
  await until(() => {
    scrollTo(0, document.body.scrollHeight)
    return document.querySelector('p.foot').textContent === '6,001 items'
  })
  assert.equal(await page.locator('p.part').count(), 0)
  assert.ok((await page.locator('.grid .body .tr').count()) < 80)
  await page.getByLabel('Sort').selectOption({ label: 'Largest first' })
  await reads('.grid .body .tr:first-child', /file-3000/)
})

test('what could not be added is not counted as being added', async () => {
  await show(scenes.empty(), '/')
  mock.put_collections = ({ req }) => req.socket.destroy()
  const data = await page.evaluateHandle(() => {
    const d = new DataTransfer()
    d.items.add(new File(['x'], 'never.txt'))
    return d
  })
  await page.dispatchEvent('body', 'drop', { dataTransfer: data })
  await says('.uploads h2', '0 items added, 1 failed')
})

test('what has an odd name can be read and deleted', async () => {
  const world = scenes.empty()
  world.addContent('\u202egpj.exe.txt ', 60)
  await show(world, '/files')
  await says('.grid .body', '[U+202E]gpj.exe.txt␣')
  await page.locator('.grid .opener').click()
  await page.getByRole('menuitem', { name: 'Delete…' }).click()
  await soon(() => text('dialog b.name'), 'gpj.exe.txt')
  await page.locator('dialog input').fill('gpj.exe.txt')
  await page.getByRole('button', { name: 'Delete' }).click()
  await until(() => !document.querySelector('dialog'))
  assert.deepEqual([...world.tables.contents.values()].map((c) => c.state), ['removed'])
})

test('rows are in their order from the first one that is seen', async () => {
  const world = new World()
  const one = world.tables.contents.get(world.addContent('one', 1000))
  for (let i = 0; i < 900; i++) world.tables.contents.set(`c${i}`, { ...one, id: `c${i}`, name: `file-${i}`, created: one.created + ((i * 37) % 900) + 1 })
  await show(world, '/')
  await page.evaluate(() => {
    window.firsts = new Set()
    new MutationObserver(() => {
      const name = document.querySelector('.grid .body .file-name')?.textContent
      if (name) window.firsts.add(name)
    }).observe(document.body, { childList: true, subtree: true, characterData: true })
  })
  await goTo('/files')
  await says('p.foot', '901 items')
  assert.equal((await page.evaluate(() => [...window.firsts])).length, 1)
})

test('a command with the name of a file in it can be pasted', async () => {
  const world = scenes.empty()
  const id = world.addContent('odd', 60, { files: 2, tree: [{ name: ';semi $(x).txt', type: 'file', size: 60, cid: 'bafkrei' + 'x'.repeat(52) }] })
  await show(world, `/files/${id}`, { permissions: ['clipboard-read', 'clipboard-write'] })
  await says('h1', 'odd')
  await page.getByRole('button', { name: 'Actions for ;semi $(x).txt' }).click()
  await page.getByRole('menuitem', { name: 'Copy download command' }).click()
  await page.waitForSelector('.toast')
  const { cid } = world.tables.contents.get(id)
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), `weir get '${cid}/;semi $(x).txt' -o ';semi $(x).txt'`)
})

test('what is typed into the search field stays as it is typed', async () => {
  await show(scenes.done(), '/files')
  const field = page.locator('[data-search]')
  await field.pressSequentially('field ')
  await until(() => location.hash === '#/files?q=field')
  await until(() => document.querySelectorAll('.grid .body .tr').length === 1)
  await field.pressSequentially('notes')
  assert.equal(await field.inputValue(), 'field notes')
  await until(() => location.hash === '#/files?q=field+notes')
  await goTo('/files?q=survey')
  await until(() => document.querySelector('[data-search]').value === 'survey')
})

test('a file inside a content is opened by its row, from the keyboard too', async () => {
  const world = await show(scenes.done(), '/')
  await goTo(`/files/${scenes.idOf(world, 'photographs')}`)
  await until(() => document.querySelectorAll('.grid .body .tr').length === 4)
  await page.keyboard.press('ArrowDown')
  await page.keyboard.press('ArrowDown')
  await page.keyboard.press('ArrowDown')
  await page.keyboard.press('ArrowDown')
  await until(() => document.activeElement.dataset.index === '3')
  await page.keyboard.press('Enter')
  await says('dialog .preview pre', 'the bytes of README.txt')
  await page.keyboard.press('Escape')
  await page.locator('.grid .body .tr', { hasText: '2024' }).locator('.td').nth(2).click()
  await says('h1', '2024')
})

test('the search in a folder finds what lies in the folders below it', async () => {
  const world = scenes.empty()
  const file = (name) => ({ name, type: 'file', size: 60, cid: make.rawCid() })
  const summer = { name: 'summer', type: 'dir', size: 0, cid: make.cid(), children: [file('Lake.txt'), file('hill.txt')] }
  const tree = [{ name: '2024', type: 'dir', size: 0, cid: make.cid(), children: [summer] }]
  const id = world.addContent('photographs', 300_000, { files: 2, tree })
  await show(world, `/files/${id}`)
  await page.locator('[data-search]').fill('lake')
  await says('.below td', '2024 / summer / Lake.txt')
  await page.locator('.below button').click()
  await says('dialog .preview pre', 'the bytes of 2024/summer/Lake.txt')
  await page.keyboard.press('Escape')
  await page.locator('[data-search]').fill('summer')
  await page.locator('.below a').click()
  await says('h1', 'summer')
})

test('in a folder of thousands a file is found by its name, and all are in order', async () => {
  const world = scenes.empty()
  const tree = Array.from({ length: 5000 }, (_, i) => ({ name: `page ${(i * 2017) % 5000}.txt`, type: 'file', size: 60, cid: make.rawCid() }))
  const id = world.addContent('Family archive', 300_000, { files: 5000, tree: [...tree, { name: 'read me.txt', type: 'file', size: 60, cid: make.rawCid() }] })
  await show(world, '/files?q=read+me')
  await reads('.empty', /To search inside a folder, open it first/)
  await goTo(`/files/${id}`)
  await says('p.foot', '5,001 items')
  const names = () => page.locator('.grid .body .file-name').allInnerTexts()
  assert.deepEqual((await names()).slice(0, 3), ['page 0.txt', 'page 1.txt', 'page 2.txt'])
  await page.locator('[data-search]').fill('READ')
  await soon(names, ['read me.txt'])
  await page.locator('.grid .body .tr .td').nth(2).click()
  await says('dialog .preview pre', 'the bytes of read me.txt')
  await page.keyboard.press('Escape')
  await page.locator('[data-search]').fill('nothing')
  await says('.empty', 'No matches in this folder.')
})

test('a file whose name is not UTF-8 is requested by its exact bytes', async () => {
  const world = scenes.empty()
  const id = world.addContent('old', 60, { files: 2, tree: [{ name: 'caf\ufffd.txt', encodedName: 'caf%E9.txt', type: 'file', size: 60, cid: make.rawCid() }] })
  await show(world, `/files/${id}`)
  await page.route('**/data/caf%E9.txt', (route) => route.fulfill({ body: 'the exact file' }))
  await page.locator('.file-name button').click()
  await says('.preview pre', 'the exact file')
})

test('a dialog does not stay over another page', async () => {
  const world = await show(scenes.done(), '/files')
  await goTo(`/files/${scenes.idOf(world, 'photographs')}`)
  await page.getByRole('button', { name: 'README.txt', exact: true }).click()
  await says('dialog .preview pre', 'the bytes of README.txt')
  await page.goBack()
  await until(() => !document.querySelector('dialog'))
  await says('.grid .body', 'survey.parquet')
})

test('a long name fits into the dialog that deletes it, and only its beginning is typed', async () => {
  const world = scenes.empty()
  const id = world.addContent('n'.repeat(200), 60)
  await show(world, `/contents/${id}`, { viewport: { width: 390, height: 800 } })
  await page.locator('.answer .opener').click()
  await page.getByRole('menuitem', { name: 'Delete…' }).click()
  await says('dialog', 'Nothing. No provider has a copy.')
  await soon(() => page.locator('dialog ul').last().locator('li').count(), 1)
  assert.ok(await page.evaluate(() => document.querySelector('dialog').scrollWidth <= document.querySelector('dialog').clientWidth))
  await page.locator('dialog input').fill('n'.repeat(20))
  await page.getByRole('button', { name: 'Delete' }).click()
  await until(() => !document.querySelector('dialog'))
})

test('a menu is seen whole, at the foot of a list and on a narrow screen', async () => {
  const world = await show(scenes.done(), '/files', { viewport: { width: 1280, height: 600 } })
  const whole = async () => {
    const box = await page.locator('[role=menu]').boundingBox()
    const { width, height } = page.viewportSize()
    return box.x >= 0 && box.y >= 0 && box.x + box.width <= width && box.y + box.height <= height
  }
  await page.getByRole('button', { name: 'Actions for field-notes-2019' }).click()
  await soon(whole, true)
  await page.setViewportSize({ width: 360, height: 800 })
  await goTo(`/contents/${scenes.idOf(world, 'photographs')}`)
  await page.getByRole('button', { name: 'Actions for photographs' }).click()
  await soon(whole, true)
})
