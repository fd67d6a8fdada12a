using Akka.Actor;
using Akka.Smr.Aggregates;

namespace Akka.Smr.Corpus.Tests.Models;

/// <summary>Ways to write the handlers of an aggregate, including two mistakes.</summary>
public static class Handlers
{
    public interface IAccountEvent;

    public static DomainModel SelfApplying => Summing("self-applying", Props.Create<Wallets>());

    public static DomainModel GeneratedLineId => Summing("generated-line-id", Props.Create<Invoices>()) with { Expected = Verdict.Refused };

    public static DomainModel Shadowed => Summing("shadowed-handler", Props.Create<Accounts>()) with { Expected = Verdict.Refused };

    private static DomainModel Summing(string name, Props aggregate)
    {
        var model = Of(
            name, static () => 0, static step => new Added<int>(step), static (sum, added) => sum + added.Value, static sum => $"{sum}");
        return model with { OwnAggregate = aggregate, RepliesWithText = true };
    }

    public sealed record Credited(int Points) : IAccountEvent;

    public sealed record Line(Guid Id, int Points);

    public sealed class Wallet
    {
        [Transient]
        private readonly List<Credited> _raised = [];

        public int Points { get; private set; }

        public IReadOnlyList<Credited> Earn(int points)
        {
            _raised.Add(new Credited(points));
            When(_raised[^1]);
            return _raised;
        }

        public Wallet When(Credited credited)
        {
            Points += credited.Points;
            return this;
        }
    }

    private sealed class Wallets : Aggregate<Wallet>
    {
        public Wallets()
        {
            Command<Added<int>>((wallet, earn) => Persist(wallet.Earn(earn.Value)).Reply(static next => $"{next.Points}"));
            Event<Credited>(static (wallet, credited) => wallet.When(credited));
            Query<Describe>(static wallet => $"{wallet.Points}");
        }
    }

    private sealed class Invoices : Aggregate<Values<Line>>
    {
        public Invoices()
            : base(new Values<Line>([]))
        {
            Command<Added<int>>((_, added) => Persist(new Credited(added.Value)).Reply(static next => SumOf(next)));
            Event<Credited>(static (lines, credited) => new(lines.Items.Add(new Line(Guid.NewGuid(), credited.Points))));
            Query<Describe>(static lines => SumOf(lines));
        }

        private static string SumOf(Values<Line> lines) => $"{lines.Items.Sum(static line => line.Points)}";
    }

    private sealed class Accounts : Aggregate<int>
    {
        public Accounts()
        {
            Command<Added<int>>((_, added) => Persist(new Credited(added.Value)).Reply(static next => $"{next}"));
            Event<IAccountEvent>(static (sum, _) => sum);
            Event<Credited>(static (sum, credited) => sum + credited.Points);
            Query<Describe>(static sum => $"{sum}");
        }
    }
}
