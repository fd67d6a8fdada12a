using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Runs the examples of the guide to rebuilding.</summary>
public sealed class RebuildManualTests
{
    [Fact]
    public async Task Wallet_is_repaired()
    {
        await using var nodes = new HistoryNodes(more: "history = \"\", shards = 1, group.state-machine-version-limit = 1");
        nodes.Aggregate = Props.Create<Wallet>();
        Assert.Equal(5, await nodes.Start(withJournal: false).Send("ann", new Spend(5)));
        await nodes.Stop("n1");
        nodes.Overrides = "akka.smr.regions.notes.group.state-machine-version-limit = 2";
        nodes.Start("n1");
        await nodes.Send("ann", new Spend(0));
        await Polling.Until("version 2", () => nodes.Smr.Status("notes.1"), static status => status.StateMachineVersion == 2);
        var (wallets, saved, log, cancellation) = (nodes.Client, (string?)null, nodes.FirstSystem.Log, nodes.Deadline);

        await foreach (var result in wallets.Rebuild(version: 2, new() { DryRun = false, After = saved }, cancellation))
        {
            if (result.Detail.Length > 0)
                log.Warning("{0} is {1}: {2}", result.Id, result.Outcome, result.Detail);
            saved = result.Id;
        }

        Assert.Equal(("ann", -6), (saved, await nodes.Send("ann", new Spend(1))));
        var wallet = AggregateTest.Of<Wallet>();
        wallet.When(new Spend(5));
        wallet.AssertReplayable();
    }

    [Fact]
    public void Examples_are_the_code_that_runs_here()
    {
        var code = Squeeze(File.ReadAllText(Repository.PathOf("tests/Akka.Smr.Aggregates.History.Tests/RebuildManualTests.cs")));
        var page = File.ReadAllText(Repository.PathOf("docs/guides/rebuilding.md"));
        var examples = Regex.Matches(page, "```csharp(.*?)```", RegexOptions.Singleline);

        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.Contains(Squeeze(example.Groups[1].Value), code));

        static string Squeeze(string text) => Regex.Replace(text, @"\s+", " ").Trim();
    }

    public sealed record Spend(int Amount);

    public sealed record Spent(int Amount);

    public sealed record Funds(int Balance);

    [StateMachineVersion(2, Since = 1)]
    public sealed class Wallet : Aggregate<Funds>
    {
        public Wallet()
        {
            Command<Spend>((_, c) => Persist(new Spent(c.Amount)).Reply(s => s.Balance));
            Event<Spent>((state, e) => new Funds(Apply.Version == 1 ? state.Balance + e.Amount : state.Balance - e.Amount));
        }
    }
}
