namespace Akka.Smr.Aggregates.Tests.Manual.Banking;

public sealed record Deposit(int Amount);
public sealed record Withdraw(int Amount);
public sealed record GetBalance;
public sealed record Deposited(int Amount);
public sealed record Withdrawn(int Amount);
public sealed record AccountState(int Balance);

public sealed class Account : Aggregate<AccountState>
{
    public Account()
    {
        Command<Deposit>((_, c) => Persist(new Deposited(c.Amount)).Reply(s => s.Balance));
        Command<Withdraw>((state, c) =>
            state.Balance < c.Amount ? Refuse($"only {state.Balance} left") : Persist(new Withdrawn(c.Amount)).Reply(s => s.Balance));
        Event<Deposited>((state, e) => new AccountState(state.Balance + e.Amount));
        Event<Withdrawn>((state, e) => new AccountState(state.Balance - e.Amount));
        Query<GetBalance>(state => state.Balance);
    }
}
