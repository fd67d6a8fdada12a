using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>
/// Tests that an actor ref serializes to the same bytes on its own node as on all others, even after the actor has stopped (Akka.NET issue
/// 3204).
/// </summary>
[Hazard(66)]
public sealed class PayloadRefTests() : ActorSystemTest(Remote)
{
    private static readonly Config Remote = ConfigurationFactory.ParseString(
        """
        akka.loglevel = WARNING
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Actor_ref_serializes_identically_on_its_own_node_and_on_others(byte form)
    {
        var other = ActorSystem.Create("other", Remote);
        try
        {
            var living = Sys.ActorOf(Props.Create<Guest>(), "living");
            var ended = Sys.ActorOf(Props.Create<Guest>(), "ended");
            Assert.True(await ended.GracefulStop(TimeSpan.FromSeconds(20)));
            IActorRef asking = ActorRefs.Nobody;
            _ = living.Ask<string>(self => (asking = self, "x").Item2, TimeSpan.FromMinutes(1), CancellationToken.None);
            var theirs = other.ActorOf(Props.Create<Guest>(), "theirs");

            foreach (var guest in new[] { living, ended, asking, theirs, Sys.DeadLetters, ActorRefs.Nobody, null })
            {
                var sent = UserPayload.Encode(Sys.Serialization, new Join(guest), PayloadUse.Request, (PayloadFormatVersion)form);
                var here = Reserialize(Sys, sent, form);
                var there = Reserialize(other, sent, form);
                Assert.Equal(Convert.ToHexString(here), Convert.ToHexString(there));

                // A second round trip, as after a restart, gives the same bytes.
                Assert.Equal(here, Reserialize(Sys, there, form));
            }
        }
        finally
        {
            await other.Terminate();
        }
    }

    [Fact]
    public async Task Actor_path_identifies_the_same_actor_on_every_node()
    {
        var other = ActorSystem.Create("other", Remote);
        try
        {
            var guest = Sys.ActorOf(Props.Create<Guest>(), "guest");
            var sent = UserPayload.Encode(Sys.Serialization, guest.Path, PayloadUse.Request, PayloadFormatVersion.Second);
            var there = Assert.IsAssignableFrom<ActorPath>(UserPayload.Decode(other.Serialization, sent));
            Assert.Equal(
                guest.Path.ToSerializationFormatWithAddress(((ExtendedActorSystem)Sys).Provider.DefaultAddress),
                there.ToSerializationFormat());
        }
        finally
        {
            await other.Terminate();
        }
    }

    private static byte[] Reserialize(ActorSystem system, byte[] payload, byte form) =>
        UserPayload.Encode(
            system.Serialization, UserPayload.Decode(system.Serialization, payload), PayloadUse.Reply, (PayloadFormatVersion)form);

    public sealed record Join(IActorRef? Who);

    private sealed class Guest : ReceiveActor;
}
