namespace Akka.Smr.Aggregates.Migration.Tests;

public sealed record Deposit(decimal Amount);
public sealed record Close;
public sealed record GetBalance;

public sealed class Account : Aggregate<AccountState>
{
    public Account()
    {
        Command<Deposit>((_, c) => Persist(new Deposited(c.Amount)).Reply(s => s.Balance));
        Command<Close>((state, _) => Persist(new Deposited(-state.Balance)).Reply(state.Balance).End());
        Event<Deposited>((state, e) =>
        {
            if (state.Balance + e.Amount < 0)
                Timers.StartSingleTimer("fee", new Deposit(-1), TimeSpan.FromDays(1));
            return new AccountState(state.Balance + e.Amount);
        });
        Query<GetBalance>(state => state.Balance);
    }
}
