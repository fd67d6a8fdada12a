using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Sockets;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Replicas would diverge during a change of transport if their handlers saw different cultures.</summary>
public sealed class HandlerCultureTests
{
    [Fact]
    public async Task Handler_has_the_culture_of_the_creator_of_the_actor_system_on_both_transports_and_after_a_handler_has_changed_it()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = culture;

        Assert.Equal("1,5", await Formatted(SmrDefaults.Config));
        Assert.Equal("1,5", await Formatted(SocketTransport.Selection.WithFallback(SmrDefaults.Config)));
    }

    private static async Task<string?> Formatted(Config fallback)
    {
        var system = (ExtendedActorSystem)ActorSystem.Create("culture", ConfigurationFactory.ParseString("""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              persistence.journal.plugin = "akka.persistence.journal.inmem"
              persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
              smr.groups.texts { allow-volatile-journal = on, request-timeout = 60 s }
            }
            """).WithFallback(fallback));
        try
        {
            system.Settings.InjectTopLevelFallback($"akka.smr.groups.texts.members = [\"n1={system.Provider.DefaultAddress}\"]");
            Smr.Get(system).Start("texts", Props.Create(() => new Formatter()));
            await Smr.Get(system).Client("texts").Execute<string>(new ChangeCulture());
            Assert.Equal("invariant (-1,234,5; 12/31/2000)", (await Smr.Get(system).Client("texts").Status()).Culture);
            return (await Smr.Get(system).Client("texts").Execute<string>(new Format(1.5))).Value;
        }
        finally
        {
            await system.Terminate();
        }
    }

    public sealed record Format(double Number);

    public sealed record ChangeCulture;

    private sealed class Formatter : StateMachineActor
    {
        private string _last = "";

        public Formatter()
        {
            Command<Format>(command => _last = command.Number.ToString(CultureInfo.CurrentCulture));
            Command<ChangeCulture>(static _ => (CultureInfo.CurrentCulture = CultureInfo.InvariantCulture).Name);
            Snapshot(() => _last, saved => _last = saved);
        }
    }
}
