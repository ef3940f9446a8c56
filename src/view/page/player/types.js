// The JSON that Rust writes: `view/replay/document.rs`, `results/failure/replay/`, `view/page/explained.rs` and
// `facade/live/`.
// Times are in seconds since the failure. This file has only types, and is not part of a page.

/**
 * @typedef {object} ReplayDocument
 * @property {string} title
 * @property {Design[]} designs
 * @property {number[][]} tracks Times and values in turn.
 * @property {[number, string][]} counts The text of each value in a track.
 * @property {[number, string][]} percents The text of each utilization.
 * @property {Record<string, string>} roles By the JSON of a role, or of the delay of a replica.
 */

/**
 * @typedef {object} Design
 * @property {string} title
 * @property {string[]} site_titles One for each site of its structure.
 * @property {[name: string, title: string][]} titles Of the services and user groups that have one.
 * @property {string} tally
 * @property {string | null} overload
 * @property {string[]} notes What else qualifies the verdict.
 * @property {string | null} inventory Its servers and its cost.
 * @property {string | null} deciding The failure to open on.
 * @property {Objective[]} objectives
 * @property {number} simulated
 * @property {string[][]} equal_sites
 * @property {Record<string, {from: Caller, unit: string}[]>} mixed_loads By service with several units: its callers.
 * @property {boolean} groups_overlap Whether a person can be in several user groups, so that groups are counted.
 * @property {string} trial
 * @property {Structure} structure
 * @property {Record<string, string[]>} instances
 * @property {Scene[]} starts
 * @property {Failure[]} failures
 */

/** @typedef {"met" | "missed" | "undecided" | "untested"} Verdict */

/**
 * @typedef {object} Objective
 * @property {string} name
 * @property {string} [label] In an estate: what it asks of which applications.
 * @property {Verdict} verdict
 * @property {string} word
 * @property {string} value
 * @property {string} result
 * @property {number} used
 * @property {string | null} when
 * @property {string} [asks] Its target and its scope.
 * @property {string} [remark] Its statistic, or how often it is missed.
 * @property {string[]} [reason] Its arithmetic, in one or two lines.
 * @property {string[]} [caveats] What limits the verdict.
 * @property {string[]} [keys] The paths in that arithmetic, the most important first.
 */

/**
 * @typedef {object} Structure
 * @property {Site[]} sites
 * @property {Link[]} links
 * @property {UserGroup[]} users
 * @property {Service[]} services
 * @property {Dependency[]} dependencies
 */

/** @typedef {{name: string, zones: string[], external?: boolean}} Site */
/** @typedef {{name: string, between: [string, string], implied: boolean}} Link */
/** @typedef {{name: string, count: number, unit: string, place: string | null}} UserGroup */
/** @typedef {{name: string, tier: number, site: string, managed?: boolean, backups?: Backups} & Units} Service */
/** @typedef {{unit: string, size_unit?: string}} Units Of its load, and of the size of its guests. */
/** @typedef {Record<string, string>} Backups The place of each, by name. */
/** @typedef {{users?: string, service?: string}} Caller */
/** @typedef {{from: Caller, kind: string | {feature: string}, to: string[]}} Dependency */
/** @typedef {{instance?: string, place?: string, link?: string}} Target */

/**
 * @typedef {object} Failure
 * @property {Caption} caption
 * @property {Target | null} target
 * @property {string} opening Its name as the first part of a sequence.
 * @property {boolean} [is_unlisted] No objective covers it, and the study does not list it.
 * @property {number} last_failure
 * @property {boolean} is_cut_short
 * @property {Mark[]} marks
 * @property {number} start
 * @property {Scene} changes
 */

/** @typedef {[at: number, text: string, pause: string]} Mark */

/**
 * @typedef {object} Caption
 * @property {string} when
 * @property {number} [moment] The time that decides a miss or an overload.
 * @property {string} label
 * @property {string} title
 * @property {string} duration
 * @property {string} impact
 * @property {string} recovery
 * @property {boolean} is_severe
 * @property {number} any_of
 * @property {[name: string, value: string][]} figures
 * @property {TimelineEvent[]} events
 * @property {[from: number, to: number | null, name: string][]} phases
 * @property {[from: number, to: number][]} [recoveries] What each RTO measures.
 * @property {[at: number, objective: string, verdict: Verdict][]} deadlines
 * @property {Backlog[]} [backlogs]
 * @property {string} [frequency]
 * @property {string[]} [not_covered_by]
 * @property {[from: number | null, to: number, text: string]} [lost_writes]
 * @property {[pool: string, utilization: string][]} [peaks] The pools above their capacity.
 * @property {string} [overload]
 */

/** @typedef {{of: string, unit: string, label: string, points: [number, number][], keeps_growing: boolean}} Backlog */
/** @typedef {"failure" | "operator" | "recovery" | "change"} EventClass */
/** @typedef {{at: number, class: EventClass, subject: string, text: string}} TimelineEvent */

/** @typedef {number} TrackId */
/** @typedef {"up" | "degraded" | "corrupted" | "down"} Status */

/**
 * @typedef {object} Scene
 * @property {Record<string, ServiceScene>} services
 * @property {Record<string, Users>} users
 * @property {Record<string, Total>} totals
 * @property {Record<string, TrackId>} places_down
 * @property {Record<string, TrackId>} links_down
 */

/**
 * @typedef {object} ServiceScene
 * @property {[number, Status][]} status
 * @property {TrackId | null} utilization
 * @property {Record<string, TrackId>} loads
 * @property {Instances[]} instances
 * @property {Flow[]} inbound
 * @property {[number, string | null][]} [restores]
 */

/**
 * @typedef {object} Instances
 * @property {number[]} positions
 * @property {[number, Condition | null][]} conditions
 * @property {TrackId} load
 * @property {TrackId | null} utilization
 */

/** @typedef {{status: Status, place: string, role?: string | object, host?: string} & Hindrances} Condition */
/** @typedef {{is_blocked?: boolean, is_refusing?: boolean, offered?: number, delay?: number}} Hindrances */
/** @typedef {{from: Caller, from_site: string | null, to_site: string | null, load: TrackId}} Flow */
/** @typedef {{served: TrackId, degraded: TrackId, down: TrackId}} Users */
/** @typedef {{users: Users, lacking: Record<string, TrackId>}} Total */

/**
 * How the page reaches its workspace: over HTTP, or in a worker.
 * @typedef {object} Transport
 * @property {(route: string, query: URLSearchParams) => Promise<Response>} request Rejects with a reason for people.
 * @property {(onStatus: (status: WorkspaceStatus) => void, onLost: (reason: string) => void) => void} listen
 */

/** @typedef {{tally: [met: number, all: number] | null, missed: number, is_overloaded: boolean | null}} Standing */

/**
 * What the workbench can do to the scenario.
 * @typedef {object} Editing
 * @property {((line: number) => void) | undefined} showLine None without an editor.
 * @property {(fix: Fix) => void} applyFix
 * @property {() => void} keepTrial Writes the values that are being tried into the scenario.
 * @property {(change: Change) => Promise<string>} change Shows and returns why it is refused, if it is.
 * @property {(old: Change, replacement?: Change) => Promise<string>} replaceChange Without one, it reverts the change.
 * @property {Change[]} conflicts
 * @property {boolean} isList Whether the plan comes from a list of applications.
 * @property {Reading | undefined} reading
 * @property {string} text That of the plan.
 * @property {() => Promise<string[]>} prepareComparison Sets the start of "before and after"; returns the changes.
 * @property {(() => void) | undefined} correctImport Returns to the choices of the import, if there was one.
 * @property {Inputs | undefined} inputs Those of the last valid text.
 */

/** @typedef {"tier" | "protection" | "work" | "rto" | "rpo" | "lag" | "interval" | "needs"} Field */
/** @typedef {{value: string, text: string}} Worded A value as a scenario states it, and in words. */
/** @typedef {Worded & {options?: Worded[], status?: "guessed" | "required" | null, is_fixed?: boolean, seconds?: number}} Entry */

/**
 * @typedef {object} Inputs
 * @property {Record<string, Partial<Record<Field, Entry>>>} cells By service.
 * @property {string | null} title
 * @property {Guess[]} guesses
 * @property {string[]} open The paths of all guesses, doubts and unread rates, and of what else was not read.
 */

/** @typedef {{path: string, label: string}} Key */
/** @typedef {{line: number | null, reason: string | null, heirs: Key[], is_default: boolean}} GuessUse */
/** @typedef {Key & GuessUse & {requirement: string | null, value: string, options: Worded[]}} Guess */

/**
 * What a change means, so that it can be made again on another text.
 * @typedef {{kind: "cell", application: string, field: Field, value: string}
 *   | {kind: "answer", paths: string[], rows?: string[], guess: string, value: string, spares_heirs?: boolean, is_sum?: boolean}
 *   | {kind: "fix" | "trial", variant: string, settings: string[]}
 *   | {kind: "text", before: string, after: string}} Edit
 */

/**
 * @typedef {object} Change
 * @property {Edit} edit
 * @property {string} label
 * @property {string} [from] The old value in words.
 * @property {string} [to]
 * @property {Worded[]} [options]
 * @property {string} [replaced] Of a fix: the values that it was found for. Of an edit: what the list had then.
 * @property {{listed: string, was?: string, path?: string}} [conflict] What the list has and had, and the doubt that says so.
 * @property {{cell: string, reason: string}[]} [omissions] The cells that an answer no longer reaches, if not all.
 * @property {boolean} [replaces_guess] Of a cell: whether it is an answer, and no change to the plan.
 * @property {string} [refusal] Why it no longer applies.
 */

/**
 * @typedef {object} Plan
 * @property {string} name That of the file which "Save" writes.
 * @property {string} origin The scenario that was opened or imported.
 * @property {Change[]} changes
 * @property {string} text What they have made of `origin`.
 * @property {Choices} [choices] How it was imported.
 */

/** @typedef {{change?: Change, replaces?: number}} Step Adds a change, or replaces or reverts the one at a position. */

/**
 * Where a plan is kept. It tells its workbench of each new version.
 * @typedef {object} Keeper
 * @property {Plan} plan
 * @property {boolean} isList Whether the plan comes from a list of applications.
 * @property {(step: Step, diff: Hunk[]) => Promise<void>} take Rejects with a reason. It may use the step's diff.
 * @property {() => Promise<boolean>} undo False at the start of the history.
 * @property {() => Promise<void>} redo
 * @property {() => Promise<number[]>} compare Sets the start of "before and after"; returns the changes since.
 * @property {(line: number) => void} [showLine]
 * @property {() => void} [correctImport]
 * @property {OtherFile} [otherFile]
 * @property {Reading} [reading] If it has the list, and some of that was not read or is unconfirmed.
 * @property {() => void} [onSave] If only "Save" makes the changes last.
 * @property {() => HTMLElement | undefined} [newerVersionButton] If another tab has changed the plan, it opens that.
 */

/** @typedef {(change: (current: Choices) => Partial<Choices>) => void} Choosing An earlier choice may be under way. */
/** @typedef {{survey: Survey, choose: Choosing}} Reading */
/** @typedef {{label: string, open: (files: File[]) => void}} OtherFile Joins a plan and a corrected list. */

/**
 * @typedef {object} ServedPlan
 * @property {number} version
 * @property {Plan} plan Its text is empty until the list can be read.
 * @property {Inputs | null} inputs
 * @property {string | null} list The name of its file. None for a saved plan.
 * @property {boolean} is_refused Whether the list cannot be imported with the choices of the plan.
 * @property {boolean} is_unsaved
 * @property {boolean} can_undo
 * @property {string | null} notice
 */

/**
 * The options of `hadr import`.
 * @typedef {object} Choices
 * @property {string[]} sheets
 * @property {[role: string, name: string][]} columns
 * @property {[role: string, value: string, meaning: string][]} values
 * @property {string[]} [ignored] The names of unread columns and sheets. A plan of 0.11 has none.
 * @property {string[]} entries
 * @property {string | null} bandwidth
 * @property {string | null} lost_site
 */

// The name is what a choice calls the column: its header, or its position if another has the same.
/** @typedef {{name: string, header: string, role: string | null, status: ColumnStatus, cells: string[]}} Column */
/** @typedef {"proposed" | "asked" | null} ColumnStatus */
/** @typedef {{file: string, sheet: string | null, is_read: boolean, columns: Column[]}} Table */
/** @typedef {{word: string, label: string, repeats: boolean, meanings: string[]}} Role */
/** @typedef {{meaning: string, answer: string, is_question: boolean, is_proposed: boolean, can_be_lost: boolean}} Meaning */
/** @typedef {{role: string, text: string, count: number} & Meaning} Value */
/** @typedef {{tables: Table[], roles: Role[], values: Value[], names: string[], unread?: Unread, proposal?: Proposal | null}} Survey */
/** @typedef {Required<Pick<Choices, "columns" | "values" | "ignored">> & {proposed: string[], asked: string[]}} Proposal */
/** @typedef {{parts: UnreadPart[], lacking: string[]}} Unread `lacking` has the words of roles, the most important first. */
/** @typedef {{kind: "column" | "sheet", name: string, option: string | null, cells: string[]}} UnreadPart */

/**
 * @typedef {object} Imported
 * @property {Survey} survey
 * @property {string} [error] In place of the scenario.
 * @property {Choices | null} [still_valid] The choices without those that name what the list no longer has.
 * @property {string} [scenario]
 * @property {string[]} [notes]
 * @property {string[]} [warnings]
 */

/**
 * @typedef {object} Estate
 * @property {Verdict | null} verdict
 * @property {string} headline
 * @property {string} detail
 * @property {string | null} unread What the import has not read.
 * @property {[back: string, rto: string, lost: string, rpo: string, wait: string]} headings
 * @property {Application[]} applications
 * @property {Question[]} questions
 * @property {string[]} remarks
 * @property {string[]} requirements
 */

/** @typedef {"red" | "amber" | "green" | "grey"} State */

/**
 * @typedef {object} Application
 * @property {string} name
 * @property {string} label What people call it.
 * @property {string} byline Its ID, its owner and its last test.
 * @property {number | null} tier
 * @property {Verdict | null} verdict
 * @property {State} state
 * @property {string | null} word For its verdict and its state.
 * @property {Measure | null} rto
 * @property {Measure | null} rpo
 * @property {string} recovery_time In words, also without an RTO.
 * @property {string} [cost] Its loss of money.
 * @property {string | null} site The one whose loss is worst for it, if several are lost.
 * @property {string} wait
 * @property {string | null} when
 * @property {string[]} sentences
 * @property {{activity: string, seconds: number, text: string, subject: string | null}[]} stages
 */

/**
 * @typedef {object} Measure
 * @property {string} objective
 * @property {Verdict} verdict
 * @property {State} state
 * @property {string} limit
 * @property {string} result
 * @property {number | null} seconds
 * @property {boolean} has_failed_test
 * @property {number | null} share The result as a multiple of the limit.
 */

/**
 * @typedef {object} Question
 * @property {"guess" | "cell" | "unread" | "rate" | "reading"} kind
 * @property {string} text
 * @property {string} value Empty for a doubt about how a list was read.
 * @property {string} answer The value in words.
 * @property {string[]} keys
 * @property {string[]} subjects The titles of those that it concerns.
 * @property {boolean} [is_sum] Whether the value is the sum of those of its keys.
 * @property {string | null} reason
 * @property {boolean} can_change_verdict
 * @property {boolean} is_folded
 */

/**
 * @typedef {object} WorkspaceStatus
 * @property {string} file
 * @property {number} version Counts the valid versions of the file.
 * @property {string | null} problem
 * @property {number | null} plan_version That of the plan which the server holds.
 * @property {number} finished Counts the studies.
 * @property {string | null} work The title of the study that is running.
 * @property {Progress | null} progress
 * @property {boolean} is_stopped
 * @property {boolean} is_result Whether the file is a saved result.
 */

/** @typedef {{text: string, share: number | null}} Progress */
/** @typedef {{doubts: string[], document: ReplayDocument}} ReplayAnswer */
/** @typedef {{has_design: boolean, digests: (string | null)[]}} Replaced What each tried value replaces in the file. */
/** @typedef {{kind: string, label: string, svg: string, why_hidden?: string}} Chart */

/**
 * A slider.
 * @typedef {object} Control
 * @property {string} group
 * @property {string} path
 * @property {string} label
 * @property {string} value
 * @property {string[]} values Its steps.
 * @property {string[]} pools The services whose number of instances it sets.
 * @property {number | null} seconds Its value, if that is a fixed time.
 * @property {boolean} is_default
 * @property {boolean} is_premise Whether it is a given fact, such as a repair time, rather than a choice of the design.
 */

/**
 * @typedef {object} StudyAnswer
 * @property {About} about
 * @property {ReplayDocument | null} document
 * @property {Explanation | null} explanation That of the whole study.
 * @property {Explanation | null} early Until then, that of the objectives which need no annual estimate.
 */

/**
 * @typedef {object} About
 * @property {string | null} title
 * @property {string} warnings
 * @property {({variant: string} & Standing)[]} tabs
 * @property {string[]} settings The values of `-P`, in `hadr serve` or in a saved result.
 * @property {boolean} is_estate Known before any study.
 * @property {Estate | null} estate
 * @property {string[] | null} [estate_doubts] Those of the study that gave the table.
 * @property {boolean} [is_preliminary] Whether the table has only mean times, and no conditions or questions.
 * @property {boolean} is_listed
 * @property {boolean} is_judged
 * @property {string[]} doubts
 * @property {Record<string, number>} lines By each path of the explanation: its line in the current text.
 * @property {[service: string, line: number][]} service_lines
 */

/**
 * @typedef {object} Explanation
 * @property {Verdict | null} verdict
 * @property {string | null} word
 * @property {string} tally
 * @property {string | null} study What the program prints of a saved result with several designs, or of another study.
 * @property {ExplainedObjective[]} objectives
 * @property {string[][] | null} effects The table "If this fails": headings, rows, their sentences after an empty name, and notes of one cell.
 * @property {string[]} [awaited] The objectives that are left out, since the annual estimate is not done.
 * @property {string[]} notes
 */

/**
 * @typedef {object} ExplainedObjective
 * @property {string} name
 * @property {Verdict} verdict
 * @property {string} word
 * @property {string} result
 * @property {string | null} when
 * @property {string | null} worst_case
 * @property {string} reason
 * @property {string[]} caveats
 * @property {boolean} is_conditional Whether a condition could reverse it.
 * @property {{text: string, paths: string[], values: string[]}[]} conditions Each with its keys, and guessed values.
 * @property {Term[]} terms The first has the headings.
 * @property {string} remark Where the terms are from.
 */

/** @typedef {{texts: string[], path: string, is_assumed: boolean}} Term */
/** @typedef {{line: number, removed: string[], added: string[]}} Hunk */

/**
 * @typedef {object} Fix
 * @property {string} proposal
 * @property {string} summary The same without keys.
 * @property {boolean} is_requirement
 * @property {Application[]} applications With the fix, and without their reasons.
 * @property {string} verified
 * @property {string | null} saving What it does to the loss of money, in words.
 * @property {number | null} saved_loss
 * @property {string} cost
 * @property {string[]} caveats
 * @property {string[]} settings
 * @property {Hunk[]} diff Empty if the text cannot be edited exactly.
 */

export {};
