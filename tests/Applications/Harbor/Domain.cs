using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Smr.Aggregates;
using Akka.Smr.Ledger;
using Akka.Smr.Persistence;
using Akka.Smr.StateMachines;

namespace Released;

// Stored data and the archived build depend on the names and the behavior of these types. Do not change them.
public enum Payment { Cash, Card, Voucher }

public sealed class Descending : IComparer<int>
{
    public int Compare(int x, int y) => y.CompareTo(x);
}

/// <summary>Values that need payload format 4: comparers, a JSON value, and zero or null in a member that has another default.</summary>
public sealed record Parcel(
    int Number,
    Payment Payment,
    HashSet<string> Labels,
    ImmutableHashSet<string> Ports,
    ImmutableSortedSet<int> Sizes,
    Dictionary<string, decimal> Weights,
    JsonElement Extra,
    bool IsInsured = true)
{
    public string? Currency { get; init; } = "EUR";

    public static Parcel Of(int number) => new(
        number,
        (Payment)(number % 3),
        new(["Fragile", $"für Zoë {number}"], StringComparer.OrdinalIgnoreCase),
        ImmutableHashSet.Create(StringComparer.InvariantCultureIgnoreCase, "Oslo", "Riga", $"Pier {number}"),
        ImmutableSortedSet.Create(new Descending(), 0, number, 1000),
        new(StringComparer.OrdinalIgnoreCase) { ["Net"] = number + 0.25m, ["Tare"] = 0 },
        JsonSerializer.SerializeToElement(new { floor = number, door = new[] { "a", null } }),
        number % 2 == 0)
    { Currency = number % 4 == 0 ? null : "NOK" };

    /// <summary>Shows the contents, and whether each comparer still works.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Number} {Payment} {Sorted(Labels)} {Labels.Contains("FRAGILE")} {Sorted(Ports)} {Ports.Contains("OSLO")} "
        + $"{string.Join(',', Sizes.Add(500))} {Weights.Count} {Weights.GetValueOrDefault("NET")} {Extra.GetRawText()} "
        + $"{IsInsured} {Currency}");

    private static string Sorted(IEnumerable<string> items) => string.Join(',', items.Order(StringComparer.Ordinal));
}

public sealed record Add(Parcel Parcel);
public sealed record Added(Parcel Parcel);
public sealed record Slip(int Count, Parcel Parcel);
public sealed record Expire(Parcel Parcel);
public sealed record HasTimer;
public sealed record GetState;

public sealed record Stock(ImmutableList<Parcel> Parcels, ImmutableHashSet<string> Ports)
{
    public static Stock Empty => new([], ImmutableHashSet.Create<string>(StringComparer.OrdinalIgnoreCase));

    public static Stock Of(IEnumerable<int> numbers) => numbers.Select(Parcel.Of).Aggregate(Empty, (stock, parcel) => stock.With(parcel));

    public Stock With(Parcel parcel) => new(Parcels.Add(parcel), Ports.Union(parcel.Ports));

    public override string ToString() => $"{Ports.Count} {Ports.Contains("RIGA")} [{string.Join("; ", Parcels)}]";
}

/// <summary>A replicated actor in memory. It runs in a Raft group and on the validators.</summary>
public sealed class Till : StateMachineActor
{
    private Stock _stock = Stock.Empty;

    public Till()
    {
        Command<Add>(add =>
        {
            if (add.Parcel.Number < 0)
                return Fail("no such parcel");
            Publish(new Added(add.Parcel));
            Timers.StartSingleTimer("close", new Expire(add.Parcel), TimeSpan.FromDays(3650));
            _stock = _stock.With(add.Parcel);
            return new Slip(_stock.Parcels.Count, add.Parcel);
        });
        Command<Expire>(_ => _stock = Stock.Empty);
        Command<HasTimer>(_ => Timers.IsTimerActive("close"));
        Query<GetState>(_ => _stock);
        Snapshot(() => _stock, saved => _stock = saved);
    }
}

/// <summary>The same in tables on disk.</summary>
public sealed class Depot : TableStateMachine
{
    public Depot()
    {
        var counters = Table<string, int>("counters");
        var byDay = Table<DateOnly, Parcel>("by-day");

        Command<Add>(add =>
        {
            if (add.Parcel.Number < 0)
                return Fail("no such parcel");
            var count = counters["stored"] = counters.Get("stored") + 1;
            byDay[new DateOnly(2030, 1, 1).AddDays(count)] = add.Parcel;
            return new Slip(count, add.Parcel);
        });
        Query<GetState>(_ => byDay.Range(1000).Aggregate(Stock.Empty, (stock, row) => stock.With(row.Value)));
    }
}

/// <summary>The same as an aggregate: in memory in the region "carts", and on disk in "orders".</summary>
public sealed class Basket : Aggregate<Stock>
{
    public Basket() : base(Stock.Empty)
    {
        Command<Add>((_, add) => add.Parcel.Number < 0
            ? Refuse("no such parcel")
            : Persist(new Added(add.Parcel)).Reply(after => new Slip(after.Parcels.Count, add.Parcel)));
        Event<Added>((stock, added) => stock.With(added.Parcel));
        Query<GetState>(stock => stock);
    }
}

// The ledgers' contract.

public sealed record Deposit(string Account, int Amount);
public sealed record Pay(Payment Payment, int Amount);
public sealed record Payments(Payment Last, Dictionary<Payment, int> Sums);

public sealed class Bank : LedgerContract
{
    public Bank()
    {
        Transaction<Deposit>((world, deposit) => world.Put(deposit.Account, world.Get<int>(deposit.Account) + deposit.Amount));
        Transaction<Pay>((world, pay) =>
        {
            var sums = world.Get<Payments>("payments")?.Sums ?? [];
            sums[pay.Payment] = sums.GetValueOrDefault(pay.Payment) + pay.Amount;
            world.Put("payments", new Payments(pay.Payment, sums));
        });
    }
}

// A persistent actor on the replicated journal.

public sealed record Noted(int Number, string Text)
{
    /// <summary>Note 9 is larger than a frame of Akka.Remote.</summary>
    public static Noted Of(int number) => new(number, new string('x', number == 9 ? 1_300_000 : number));

    public override string ToString() => $"{Number}:{Text.Length}";
}

public sealed record SnapshotAndDelete(long ToSequenceNr);
public sealed record Notes(List<Noted> Entries);

public sealed class Tagger : IWriteEventAdapter
{
    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => new Tagged(evt, ["notes", ((Noted)evt).Number % 2 == 0 ? "even" : "odd"]);
}

public sealed class Diary : ReceivePersistentActor
{
    private List<Noted> _entries = [];
    private long _snapshotAt;

    public Diary()
    {
        (JournalPluginId, SnapshotPluginId) = (JournalPluginIds.Of("journal").Journal, JournalPluginIds.Of("journal").SnapshotStore);

        Recover<SnapshotOffer>(offer => (_entries, _snapshotAt) = ([.. ((Notes)offer.Snapshot).Entries], offer.Metadata.SequenceNr));
        Recover<Noted>(noted => _entries.Add(noted));
        Command<Noted>(noted => Persist(noted, _ =>
        {
            _entries.Add(noted);
            Sender.Tell(LastSequenceNr);
        }));
        Command<GetState>(_ => Sender.Tell($"snapshot {_snapshotAt}, last {LastSequenceNr}: {string.Join(' ', _entries)}"));

        var (caller, deleteTo) = ((IActorRef)ActorRefs.Nobody, 0L);
        Command<SnapshotAndDelete>(request =>
        {
            (caller, deleteTo) = (Sender, request.ToSequenceNr);
            SaveSnapshot(new Notes([.. _entries]));
        });
        Command<SaveSnapshotSuccess>(_ => DeleteMessages(deleteTo));
        Command<DeleteMessagesSuccess>(_ => caller.Tell(true));
    }

    public override string PersistenceId => "diary";
}
