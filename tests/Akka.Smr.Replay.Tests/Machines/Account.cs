using Akka.Smr.Aggregates;

namespace Akka.Smr.Replay.Tests.Machines;

public sealed record Deposit(int Amount);

public sealed record DepositInPlace(int Amount);

public sealed record DepositInCents(int Cents);

public sealed record PersistNothing;

public abstract record AccountEvent;

public sealed record Deposited(int Amount) : AccountEvent;

public sealed record DepositedInCents(int Cents) : AccountEvent, IFormerEvent
{
    public object Today() => new Deposited(Cents / 100);
}

/// <summary>Records whether its first event found the named instances of the initial state, and not copies of them.</summary>
public sealed class AccountState
{
    public Closed? Singleton { get; set; } = Closed.Instance;

    public Stage? Stage { get; set; } = Stage.Last;

    public bool HadNamedInstances { get; set; }

    public int Total { get; set; }
}

/// <summary>An aggregate whose event handler changes the state in place, and takes a former event by its base type.</summary>
public sealed class Account : Aggregate<AccountState>
{
    public Account()
        : base(new AccountState())
    {
        Command<Deposit>(static (_, command) => Persist(new Deposited(command.Amount)).Reply(static state => state.Total));
        Command<DepositInCents>(static (_, command) => Persist(new DepositedInCents(command.Cents)).Reply(static state => state.Total));
        Command<DepositInPlace>(static (state, command) =>
        {
            state.Total += command.Amount;
            return Persist(new Deposited(command.Amount)).Reply(static after => after.Total);
        });
        Command<PersistNothing>(static (_, _) => Persist().Reply("nothing"));
        Command<Decline>(static (_, _) => Refuse("It is declined."));
        Event<AccountEvent>(static (state, happened) =>
        {
            state.HadNamedInstances |= state.Singleton == Closed.Instance && state.Stage == Stage.Last;
            state.Singleton = null;
            state.Stage = null;
            state.Total += (happened as Deposited)?.Amount ?? 0;
            return state;
        });
    }
}
