using System.Runtime.CompilerServices;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Manual;

/// <summary>What the plugin's manual shows is compiled and run here.</summary>
public sealed class ManualTests
{
    private const string Namespace = "namespace Akka.Smr.TestKit.Tests.Manual;\n\n";

    [Fact]
    public void A_seat_that_is_paid_for_is_kept_and_the_card_is_charged_by_whoever_leads() => SimulatedCluster.Run<Theatre>(seeds: 3, cluster =>
    {
        cluster.Ask<object?>(new Reserve("A1"));
        cluster.Kill(cluster.Leader());
        cluster.RunFor(TimeSpan.FromMinutes(6));
        Assert.Contains("taken", Assert.Throws<SmrCommandFailedException>(() => cluster.Ask<object?>(new Reserve("A1"))).Message);
    }, new SimulatedClusterSettings { Effects = new EffectHandlers().Add(new Cashier(new Bank())).ToProps() });

    [Fact]
    public void Payment_for_an_expired_reservation_is_refunded_and_leaves_the_seat_free()
    {
        var bank = new Bank();
        SimulatedCluster.Run<Theatre>(seeds: 1, cluster =>
        {
            cluster.Ask<object?>(new CardCharged(new ChargeCard("A1", Reservation: 1, 42m)));
            cluster.RunFor(TimeSpan.FromSeconds(5));
            Assert.Equal([-42m], bank.Amounts.Values);
            Assert.Null(cluster.Ask<object?>(new Reserve("A1")));
        }, new SimulatedClusterSettings { Effects = new EffectHandlers().Add(new Cashier(bank)).ToProps() });
    }

    [Fact]
    public void A_till_of_the_second_version_begins_where_the_first_one_ends() => SimulatedCluster.Run<Till>(seeds: 3, cluster =>
    {
        cluster.Ask<int>(new Sell(10, 1));
        cluster.Kill(cluster.Leader());
        cluster.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(15, cluster.Ask<int>(new Sell(5, 1)));
    });

    [Fact]
    [Trait("Category", "Quick")]
    public void The_manual_shows_the_code_that_is_run()
    {
        string[] pages = ["timers-and-effects.md", "versioning.md"];
        var guides = Path.Combine(Folder(), "..", "..", "..", "docs", "guides");
        var manual = string.Concat(pages.Select(page => File.ReadAllText(Path.Combine(guides, page))));
        foreach (var file in Directory.EnumerateFiles(Folder(), "*.cs").Where(static file => !file.EndsWith("ManualTests.cs", StringComparison.Ordinal)))
        {
            var code = File.ReadAllText(file);
            Assert.Contains($"```csharp\n{code[(code.IndexOf(Namespace, StringComparison.Ordinal) + Namespace.Length)..]}```", manual, StringComparison.Ordinal);
        }
    }

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    private sealed class Bank : IBank
    {
        public Dictionary<string, decimal> Amounts { get; } = [];

        public Task Charge(decimal amount, string idempotencyKey, CancellationToken cancellationToken)
        {
            Amounts[idempotencyKey] = amount;
            return Task.CompletedTask;
        }
    }
}
