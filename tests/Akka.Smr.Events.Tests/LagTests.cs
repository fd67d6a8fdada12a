using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Streams;
using Xunit;

namespace Akka.Smr.Events.Tests;

[Trait("Category", "Slow")]
public sealed class LagTests
{
    private const string Group = "late";

    private readonly int[] _ports = FreePorts.Take(2);

    [Fact]
    public async Task Projection_lag_grows_until_an_unreachable_group_answers()
    {
        using ActorSystem member = Start(_ports[0]), reader = Start(_ports[1]);
        Smr.Get(reader).StartProxy(Group);
        _ = Smr.Get(reader).Events(Group).RunForeach(static _ => { }, reader.Materializer());
        await UntilLag(static seconds => seconds > 0.2);

        Smr.Get(member).Start(Group, Props.Create<Bank>());

        await UntilLag(static seconds => seconds == 0);
    }

    private static async Task UntilLag(Predicate<double> holds)
    {
        var hasHeld = false;
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, own) =>
        {
            if (instrument.Name == "smr.projection.lag")
                own.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, lag, tags, _) => hasHeld |= tags[0].Value is Group && holds(lag));
        listener.Start();
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!hasHeld && await timer.WaitForNextTickAsync(timeout.Token))
            listener.RecordObservableInstruments();
    }

    private ActorSystem Start(int port) => ActorSystem.Create("bank", ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = OFF
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
          persistence.journal.plugin = "akka.persistence.journal.inmem"
          persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
          smr.group { allow-volatile-journal = on, request-timeout = 1 s }
          smr.groups.{{Group}}.members = ["n1=akka.tcp://bank@127.0.0.1:{{_ports[0]}}"]
        }
        """).WithFallback(SmrDefaults.Config));
}
