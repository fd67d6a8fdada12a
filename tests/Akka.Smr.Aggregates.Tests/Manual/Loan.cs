namespace Akka.Smr.Aggregates.Tests.Manual;

public interface ICreditBureau
{
    Task<int> ScoreOf(string customer, CancellationToken cancellationToken);
}

public sealed record Borrow(decimal Amount);
public sealed record Borrowed(decimal Amount, int Score);
public sealed record Debt(decimal Amount);

public sealed class Loan : Aggregate<Debt>
{
    public Loan(ICreditBureau bureau)
    {
        CommandAsync<Borrow>(async (_, c, cancellationToken) =>
        {
            var score = await bureau.ScoreOf(Id, cancellationToken);
            return score < 600 ? Refuse("score too low") : Persist(new Borrowed(c.Amount, score)).Reply(s => s.Amount);
        });
        Event<Borrowed>((debt, e) => new Debt(debt.Amount + e.Amount));
    }
}
