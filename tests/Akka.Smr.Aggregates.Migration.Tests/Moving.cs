using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;

namespace Akka.Smr.Aggregates.Migration.Tests;

public sealed record WasPutIn(int Cents);
public sealed record SavedBalance(int Cents);
public sealed record Deposited(decimal Amount, string Remark = "");
public sealed record AccountState(decimal Balance, string Remark = "");

public sealed class AccountsPast : IPastAdapter
{
    private const string Prefix = "account-";

    public string? AggregateIdOf(string persistenceId) => persistenceId.StartsWith(Prefix, StringComparison.Ordinal) ? persistenceId[Prefix.Length..] : null;

    public object Event(object persisted) => persisted switch
    {
        WasPutIn old => new Deposited(old.Cents / 100m),
        _ => new Deposited(0),
    };

    public object State(object snapshot) => new AccountState(((SavedBalance)snapshot).Cents / 100m);
}

public static class Moving
{
    public static ActorMigration Of(ActorSystem system, IActorRef accounts) => new(
        system,
        accounts,
        new AccountsPast(),
        PersistenceQuery.Get(system).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier),
        "akka.persistence.snapshot-store.sql");
}
