-- Types into a second Neovim, which has the user's configuration, and reads its screen.
local editor = vim.fn.jobstart({ "nvim", "--embed", "--headless", "-n", "x.scenario" }, { rpc = true })

local function screen()
  return vim.rpcrequest(editor, "nvim_exec_lua", [[
    vim.cmd.redraw()
    local cells = {}
    for row = 1, vim.o.lines do
      for column = 1, vim.o.columns do
        table.insert(cells, vim.fn.screenstring(row, column))
      end
      table.insert(cells, "\n")
    end
    return table.concat(cells)
  ]], {})
end

-- Waits until the screen has all texts.
local function type_and_see(keys, ...)
  local texts = vim.iter({ ... }):totable()
  vim.rpcrequest(editor, "nvim_input", keys)
  local function has_all()
    local now = screen()
    return vim.iter(texts):all(function(text) return now:find(text, 1, true) end)
  end
  if not vim.wait(30000, has_all, 50) then
    error(("after %q, the screen lacks one of %s:\n%s"):format(keys, vim.inspect(texts), screen()))
  end
end

type_and_see(":set columns=120<CR>",
  "elect n1 # é😀 # n1 leader T1 last 1@1 commit 1",
  "let old = leader # old = n1",
  "expected n1 term 2, found n1 term 1")
assert(select(2, screen():gsub("found n1 term 1", "")) == 1, screen())
local group = vim.rpcrequest(editor, "nvim_eval", "synIDattr(synID(4, 3, 1), 'name')")
assert(group == "wavetankCommand", group)

-- The changes are never saved.
type_and_see("G$r1", "expect old term 1 # holds")
type_and_see("oisolate n7<Esc>", "there is no node 'n7'", "old = n1")
type_and_see("r3", "isolate n3 # cut n3 | n1 n2")
type_and_see("4G^K", "let - Gives a name")
type_and_see("5G^wK", "line 4: let old = leader")
type_and_see("Goheal ol<C-X><C-O>", "heal old")
type_and_see("<Esc>orestart n2 with pre_v<C-X><C-O>", "restart n2 with pre_vote")
type_and_see(" on<Esc>", "restart n2 with pre_vote on # n2 option pre_vote on; n2 restarted")
type_and_see("ohea<C-X><C-O>", "heartbeat", "heal", "Fires")
type_and_see("<Esc>gO", "[Namespace] Élection 😀")
vim.fn.jobstop(editor)
io.write("finished\n")
