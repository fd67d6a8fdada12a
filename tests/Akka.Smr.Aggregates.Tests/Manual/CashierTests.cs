using Akka.Smr.Aggregates.Testing;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual;

/// <summary>Runs the seat and the effect handler of the guide to timers and effects.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class CashierTests
{
    [Fact]
    public void Seat_is_charged_once_and_kept_after_its_leader_is_killed()
    {
        var bank = new Bank();
        var seats = AggregateTest.Region<Seat>("seats", effects: new EffectHandlers().Add(new Cashier(bank)).ToProps());
        SimulatedCluster.RunRegions(seeds: 1, [seats], cluster =>
        {
            cluster.World.LostEffectAnswers = 1;
            cluster.Ask<object?>("seats", "17 C", new Reserve("ann"));
            var leader = cluster.Leader("seats", "17 C");
            cluster.Kill(leader);
            cluster.RunFor(TimeSpan.FromSeconds(10));
            cluster.Restart(leader);
            cluster.RunFor(TimeSpan.FromSeconds(5));
            cluster.SkipTime(TimeSpan.FromMinutes(6));

            var refusal = Assert.Throws<SmrCommandFailedException>(() => cluster.Ask<object?>("seats", "17 C", new Reserve("bob")));
            Assert.Contains("17 C is taken.", refusal.Message, StringComparison.Ordinal);
            Assert.True(bank.Keys.Count > 1, "The effect was not repeated.");
            Assert.Single(bank.Keys.Distinct());
        });
    }

    private sealed class Bank : IBank
    {
        public List<string> Keys { get; } = [];

        public Task<string> Charge(string guest, string idempotencyKey, CancellationToken cancellationToken)
        {
            Keys.Add(idempotencyKey);
            return Task.FromResult("receipt");
        }
    }
}
