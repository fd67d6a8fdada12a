using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Ledger;
using Akka.Smr.Persistence;
using Akka.Smr.StateMachines;

namespace Released;

public sealed record Add(Parcel Parcel);
public sealed record Added(Parcel Parcel);
public sealed record GetState;
public sealed record Count;

/// <summary>The order of a <c>HashSet</c> is that of its additions, which level 8 leaves out of the reply's hash.</summary>
public sealed record Slip(int Count, Parcel Parcel, HashSet<string> Desks)
{
    public static Slip Of(int count, Parcel parcel) => new(count, parcel, ["west", "east", "north"]);

    public override string ToString() => $"{Count} {Parcel} {string.Join(',', Desks.Order(StringComparer.Ordinal))}";
}

public sealed record Stock(ImmutableList<Parcel> Parcels)
{
    public static Stock Of(IEnumerable<int> numbers) => new([.. numbers.Select(Parcel.Of)]);

    public Stock With(Parcel parcel) => new(Parcels.Add(parcel));

    public override string ToString() => $"[{string.Join("; ", Parcels)}]";
}

/// <summary>A replicated actor in memory. It runs in Raft groups and on the validators.</summary>
public sealed class Till : StateMachineActor
{
    private Stock _stock = new([]);

    public Till()
    {
        Command<Add>(add =>
        {
            if (add.Parcel.Number < 0)
                return Fail("no such parcel");
#pragma warning disable SMR0010 // The default JSON sorts the items of immutable sets.
            Publish(new Added(add.Parcel));
#pragma warning restore SMR0010
            _stock = _stock.With(add.Parcel);
            return Slip.Of(_stock.Parcels.Count, add.Parcel);
        });
        Query<GetState>(_ => _stock);
        Snapshot(() => _stock, saved => _stock = saved);
    }
}

/// <summary>The same in tables on disk.</summary>
public sealed class Depot : TableStateMachine
{
    public Depot()
    {
        var parcels = Table<int, Parcel>("parcels");

        Command<Add>(add =>
        {
            if (add.Parcel.Number < 0)
                return Fail("no such parcel");
            parcels[add.Parcel.Number] = add.Parcel;
            return Slip.Of(parcels.Range(1000).Count, add.Parcel);
        });
        Query<GetState>(_ => new Stock([.. parcels.Range(1000).Select(row => row.Value)]));
    }
}

/// <summary>The same as an aggregate: in memory in the region "carts", and on disk in "orders".</summary>
public sealed class Basket : Aggregate<Stock>
{
    public Basket() : base(new Stock([]))
    {
        Command<Add>((_, add) => Persist(new Added(add.Parcel)).Reply(after => Slip.Of(after.Parcels.Count, add.Parcel)));
        Event<Added>((stock, added) => stock.With(added.Parcel));
        Query<GetState>(stock => stock);
        Query<Count>(stock => stock.Parcels.Count);
    }
}

// An aggregate whose state only level 8 copies and restores.

public sealed record Put(int Number);

/// <summary>It changes itself through a delegate of its own, and its constructor supplies a comparer that cannot be stored.</summary>
public sealed class Rack
{
    [Transient]
    private readonly Action<int> _put;

    public Rack() => _put = number => Numbers.Add(number);

    public SortedSet<int> Numbers { get; } = new(Comparer<int>.Create((x, y) => y.CompareTo(x)));

    public Rack With(int number)
    {
        _put(number);
        return this;
    }
}

public sealed class Shelf : Aggregate<Rack>
{
    public Shelf() : base(new Rack())
    {
        Command<Put>((_, put) => Persist(put).Reply(after => string.Join(' ', after.Numbers)));
        Event<Put>((rack, put) => rack.With(put.Number));
    }
}

// The ledgers' contract. Level 7 stores its enum as a number, and level 8 by name.

[FormerName("Credit")]
public sealed record Deposit(string Account, [FormerName("Sum")] int Amount, Payment Payment);

[DroppedMember("Nickname")]
public sealed record Account([FormerName("Funds")] int Balance, Payment Last);

public sealed class Bank : LedgerContract
{
    public Bank() => Transaction<Deposit>((world, deposit) =>
        world.Put(deposit.Account, new Account((world.Get<Account>(deposit.Account)?.Balance ?? 0) + deposit.Amount, deposit.Payment)));
}

// A persistent actor on the replicated journal.

public sealed record Noted(int Number);
public sealed record DeleteUpTo(long SequenceNr);

public sealed class Diary : ReceivePersistentActor
{
    private readonly List<int> _numbers = [];

    public Diary(string id)
    {
        PersistenceId = id;
        JournalPluginId = JournalPluginIds.Of("journal").Journal;
        SnapshotPluginId = JournalPluginIds.Of("journal").SnapshotStore;

        Recover<Noted>(noted => _numbers.Add(noted.Number));
        Command<Noted>(noted => Persist(noted, _ => Sender.Tell(LastSequenceNr)));
        Command<GetState>(_ => Sender.Tell(_numbers.ToArray()));

        var caller = (IActorRef)ActorRefs.Nobody;
        Command<DeleteUpTo>(request =>
        {
            caller = Sender;
            DeleteMessages(request.SequenceNr);
        });
        Command<DeleteMessagesSuccess>(_ => caller.Tell(true));
    }

    public override string PersistenceId { get; }
}

/// <summary>Stores parcels under a name that no type has. A node without this binder has therefore lost the type.</summary>
internal sealed class ForeignNames : Newtonsoft.Json.Serialization.DefaultSerializationBinder
{
    public override void BindToName(Type serializedType, out string? assemblyName, out string? typeName)
    {
        base.BindToName(serializedType, out assemblyName, out typeName);
        typeName = serializedType == typeof(Parcel) ? "Abroad.Colis" : typeName;
    }

    public override Type BindToType(string? assemblyName, string typeName) =>
        typeName == "Abroad.Colis" ? typeof(Parcel) : base.BindToType(assemblyName, typeName);
}
