using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Regions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.SeveralNodes;

/// <summary>A simulation of regions repeats effects, and skips to distant deadlines.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class DeadlineAndEffectTests
{
    private const string Region = "loans";

    [Fact]
    public void Worker_that_ignores_the_key_fails_without_a_nemesis()
    {
        Charge(static calls => calls.DistinctBy(static call => (call.Key, call.Attempt)).Count());

        var failure = Assert.Throws<SimulationException>(() => Charge(static calls => calls.Count));

        Assert.Contains("the simulation has lost their answer", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Skipped_time_fires_each_timer_at_its_time_and_awaits_its_effect() => Run([], static cluster =>
    {
        string[] loans = ["a", "b", "c", "d"];
        cluster.StartClients(2, Region, static random => ($"other-{random.Next(4)}", new Note()));
        for (var i = 0; i < loans.Length; i++)
            cluster.Ask<object>(Region, loans[i], new Lend(Days: 7 + i));
        cluster.StartNemesis();
        cluster.RunFor(TimeSpan.FromSeconds(2));

        cluster.SkipTime(TimeSpan.FromDays(30));

        cluster.StopNemesis();
        cluster.Heal();
        for (var i = 0; i < loans.Length; i++)
        {
            var days = cluster.Ask<LoanState>(Region, loans[i], new GetLoan()).ChargedAt
                .Select(static at => Math.Round((at - SimulatedWorld.Epoch).TotalDays));
            Assert.Equal(Enumerable.Range(1, 30 / (7 + i)).Select(count => (double)count * (7 + i)), days);
        }
    });

    [Fact]
    public void Skipping_exactly_the_delay_of_a_timer_fires_it() => Run([], static cluster =>
    {
        cluster.Ask<object>(Region, "a", new Lend(Days: 30));

        cluster.SkipTime(TimeSpan.FromDays(30));

        Assert.Single(cluster.Ask<LoanState>(Region, "a", new GetLoan()).ChargedAt);
    });

    [Fact]
    public void Skipped_time_starts_no_election_and_moves_no_replica() => Run([], static cluster =>
    {
        cluster.Ask<object>(Region, "a", new Lend(Days: 400));
        cluster.RunFor(TimeSpan.FromSeconds(10));
        var before = TermsAndPlan();

        cluster.SkipTime(TimeSpan.FromDays(365));

        Assert.Equal(before, TermsAndPlan());
        Assert.Empty(cluster.Ask<LoanState>(Region, "a", new GetLoan()).ChargedAt);
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.SkipTime(TimeSpan.FromDays(-1)));

        (long, long, long) TermsAndPlan() => (
            cluster.Await(static smr => smr.Status($"{Region}.1")).Term,
            cluster.Await(static smr => smr.Status($"{Region}.2")).Term,
            cluster.Await(static smr => smr.Region(Region).Plan()).Value!.Version);
    });

    private static void Charge(Func<List<EffectCall>, int> countCharges)
    {
        List<EffectCall> calls = [];
        Run(calls, cluster =>
        {
            for (var i = 0; i < 50; i++)
                cluster.Ask<object>(Region, $"loan-{i % 5}", new FeeDue());
            cluster.RunFor(TimeSpan.FromSeconds(1));
            cluster.Always("Each fee is charged once", all =>
                all.Query<LoanState>(Region, new GetLoan()).Values.Sum(static loan => loan.ChargedAt.Length) == countCharges(calls));
        });
    }

    private static void Run(List<EffectCall> calls, Action<SimulatedRegions> script) =>
        SimulatedCluster.RunRegions(seeds: 1, [AggregateTest.Region<Loan>(Region, effects: Props.Create<Bank>(calls))], script);

    public sealed record Lend(int Days);

    public sealed record Note;

    public sealed record FeeDue;

    public sealed record FeeCharged(DateTimeOffset At);

    public sealed record GetLoan;

    public sealed record LoanState(int Days, DateTimeOffset[] ChargedAt);

    /// <summary>Only the result of a charge starts the timer of the next one.</summary>
    public sealed class Loan : Aggregate<LoanState>
    {
        public Loan()
            : base(new LoanState(0, []))
        {
            Command<Lend>((_, lend) => WithTimer(lend.Days, lend));
            Command<Note>((_, note) => Persist(note));
            Command<FeeDue>((_, due) =>
            {
                Effects.Run(due);
                return Persist(new Note());
            });
            Command<FeeCharged>((loan, charged) => WithTimer(loan.Days, charged));
            Event<Note>(static (loan, _) => loan);
            Event<Lend>(static (loan, lend) => loan with { Days = lend.Days });
            Event<FeeCharged>(static (loan, charged) => loan with { ChargedAt = [.. loan.ChargedAt, charged.At] });
            Query<GetLoan>(static loan => loan);
        }

        private Decision<LoanState> WithTimer(int days, object happened)
        {
            if (days > 0)
                Timers.StartSingleTimer("fee", new FeeDue(), TimeSpan.FromDays(days));
            return Persist(happened);
        }
    }

    public sealed class Bank(List<EffectCall> calls) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            calls.Add((EffectCall)message);
            var scheduler = Context.System.Scheduler;
            scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(200), Sender, new FeeCharged(scheduler.Now), Self);
        }
    }
}
