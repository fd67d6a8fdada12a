using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Manual;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Transactions;

/// <summary>Runs the manual's code on a real node.</summary>
public sealed class TransactionManualTests
{
    [Fact]
    public async Task Transfer_of_the_manual_conserves_the_total_and_is_measured()
    {
        var (port, measured) = (FreePorts.Take(1)[0], new ConcurrentQueue<string>());
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "smr.transaction.duration")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>(
            (_, _, tags, _) => measured.Enqueue(string.Join(' ', tags.ToArray().Select(tag => tag.Value))));
        listener.Start();
        using var system = ActorSystem.Create("bank", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
              persistence.journal.plugin = akka.persistence.journal.inmem
              persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
              smr.group { allow-volatile-journal = on, request-timeout = 30 s }
              smr.regions.accounts { members = ["teller=akka.tcp://bank@127.0.0.1:{{port}}"], shards = 8, past-states = 5 m }
            }
            """).WithFallback(SmrDefaults.Config));
        Smr.Get(system).StartAggregates("accounts", Props.Create<Manual.Banking.Account>());

        Assert.Equal(100, await Transfers.Run(system));
        Assert.Equal(100, await TrialBalance.Sum(Smr.Get(system)));
        Assert.Equal(19, (await Transfers.PayInterest(Smr.Get(system))).Reply<int>(1));
        Assert.Superset(new HashSet<string> { "teller done one-write", "teller done two-phase", "teller done read" }, measured.ToHashSet());
        Assert.Equal(109, await TrialBalance.AfterTransfer(Smr.Get(system)));
    }

    [Theory]
    [InlineData("transactions.md", "Transfers.cs")]
    [InlineData("reads-at-a-stamp.md", "TrialBalance.cs")]
    public void Manual_shows_the_code_that_is_run(string guide, string file)
    {
        var manual = File.ReadAllText(Path.Combine(Folder(), "..", "..", "..", "docs", "guides", guide));
        var code = File.ReadAllText(Path.Combine(Folder(), "..", "Manual", file));
        var bodies =
            code.Split("\n    {\n")[1..].Select(static rest => rest[8..rest.IndexOf("\n    }\n", StringComparison.Ordinal)]).ToList();

        Assert.Equal(2, bodies.Count);
        Assert.All(bodies, body => Assert.Contains(
            $"```csharp\n{body.Replace("\n        ", "\n", StringComparison.Ordinal)}\n```", manual, StringComparison.Ordinal));
    }

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
