/// An ordinary F# domain model for the corpus.
module Akka.Smr.Corpus.FSharp.Orders

type Status =
    | Draft
    | Paid of amount: decimal * shares: Map<string, int>

type Change =
    | Added of article: string * tags: Set<string>
    | Priced of prices: Map<string, decimal>
    | Settled of status: Status

type Order =
    { Status: Status
      Prices: Map<string, decimal>
      Tags: Set<string>
      History: Change list
      Last: string option }

/// Unions before and after a deployment.
type Weight = Unknown | Kilos of int

type ExactWeight = Unknown | Kilos of float

type Load = Pallet of height: float * kilos: int | Sack of height: float * kilos: float

type ExactLoad = Pallet of height: float * kilos: float | Sack of height: float * kilos: float

type Size = Small | Large

type NewSize = Small | Large | Huge

let initial = { Status = Draft; Prices = Map.empty; Tags = Set.empty; History = []; Last = None }

let step (n: int) =
    match n % 3 with
    | 1 -> Added("a" + string n, set [ "new"; "t" + string n ])
    | 2 -> Priced(Map [ "b" + string n, 1.50m; "$type", decimal n ])
    | _ -> Settled(Paid(9.90m, Map [ "card", n ]))

let apply order change =
    let logged = { order with History = change :: order.History }
    match change with
    | Added(article, tags) -> { logged with Tags = Set.union order.Tags tags; Last = Some article }
    | Priced prices -> { logged with Prices = Map.foldBack Map.add prices order.Prices }
    | Settled status -> { logged with Status = status }

let show (order: Order) = sprintf "%0A" order
