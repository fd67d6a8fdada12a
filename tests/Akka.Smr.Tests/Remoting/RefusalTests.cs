using Akka.Actor;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Remoting;

/// <summary>Tests the failures of a replicated actor, as a proxy on another node gets them.</summary>
public sealed class RefusalTests : RemotingTest
{
    public enum Obstacle
    {
        None,
        Locked,
    }

    [Fact]
    public async Task Refusal_has_its_value_and_differs_from_an_exception_and_a_retry_repeats_that()
    {
        var port = FreePorts.Take(1)[0];
        var group = $$"""
            akka.smr.group { allow-volatile-journal = on, request-timeout = 50 s, members = ["n1=akka.tcp://shop@127.0.0.1:{{port}}"] }
            """;
        var server = Start($"""
            akka.remote.dot-netty.tcp.port = {port}
            akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
            {group}
            """);
        Smr.Get(server).Start("door", Props.Create<Door>());
        var smr = Smr.Get(Start(group));
        smr.StartProxy("door");
        var client = smr.Client("door");

        foreach (var (how, expected) in new (string, (SmrFailure, object?))[]
            { ("value", (SmrFailure.Refused, Obstacle.Locked)), ("text", (SmrFailure.Refused, null)), ("bug", (SmrFailure.Threw, null)) })
        {
            Assert.Equal(expected, Of(await client.Query<object>(new Knock(how))));
            Assert.Equal(expected, Of(await client.Execute<object>(new Open(how), $"session {how}", 1)));
            Assert.Equal(expected, Of(await client.Execute<object>(new Open(how), $"session {how}", 1)));
            Assert.Equal(expected, Of(await client.ExecuteWithKey<object>(new Open(how), how)));
            Assert.Equal(expected, Of(await client.ExecuteWithKey<object>(new Open(how), how)));
            var first = (await client.LookUpKey(how)).Value!;
            Assert.Equal(expected, (first.Failure, first.RefusalValue));
        }

        Assert.Equal("Locked", (await client.ExecuteWithKey<object>(new Open("value"), "value")).Detail);

        static (SmrFailure, object?) Of(SmrResult<object> result) => (result.Failure, result.RefusalValue);
    }

    public sealed record Open(string How);

    public sealed record Knock(string How);

    public sealed class Door : StateMachineActor
    {
        public Door()
        {
            Command<Open>(open => Answer(open.How));
            Query<Knock>(knock => Answer(knock.How));
            Snapshot(() => 0, _ => { });
        }

        private object Answer(string how) => how switch
        {
            "value" => this.Fail(Obstacle.Locked),
            "text" => Fail("It is locked."),
            _ => throw new InvalidOperationException("A bug."),
        };
    }
}
