using Akka.Actor;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>A member that streams a reply must agree with a member that builds it, as release 1.0.0 does.</summary>
[Hazard(83)]
public sealed class StreamedReplyTests
{
    [Theory]
    [InlineData(2, "64 MiB")]
    [InlineData(2, "1 MiB")]
    [InlineData(68, "64 MiB")]
    [Trait("Category", "Slow")]
    public void Streamed_reply_leaves_the_same_digests_as_a_built_reply(int megabytes, string remembered) =>
        Assert.Equal(Play(megabytes, remembered, streams: false), Play(megabytes, remembered, streams: true));

    private static (string Chain, string Sessions) Play(int megabytes, string remembered, bool streams)
    {
        (string, string) digests = default;
        SimulatedWorld.Run(1, world =>
        {
            var config = Configuration.ConfigurationFactory.ParseString($$"""
                akka.smr {
                  node-name = n1
                  random-seed = "1"
                  groups.large { members = ["n1=akka.tcp://sim@n1:2552"], sessions.max-reply-bytes = {{remembered}} }
                }
                """);
            config = config.WithFallback(CoordinationSettings.Reference).WithFallback(SimulatedGroup.NodeSettings);
            var system = world.AddNode("n1", config).Start();
            var smr = Smr.Get(system);
            smr.Start(GroupSettings.Create("large", system.Settings.Config), Props.Create(() => new Reader(streams)));
            var client = smr.Client("large");
            var read = new RequestOp { RequestRange = new RangeRequest { Key = Bytes("k") } };
            var request = new TxnRequest { Success = { Enumerable.Repeat(read, megabytes) } };

            // The second call is a retry, which the session table answers.
            for (var call = 0; call < 2; call++)
            {
                var result = world.RunUntil(client.Execute<TxnResponse>(request, "session", 1), TimeSpan.FromMinutes(1));
                Assert.True(result.IsDone || result.Unknown == UnknownReason.UnreadableReply, result.Detail);
                if (call == 1)
                    Assert.Equal(megabytes == 2 && remembered == "64 MiB", result.IsDone);
            }

            var digest = world.RunUntil(client.Digest(), TimeSpan.FromMinutes(1));
            digests = (digest.Chain, digest.Sessions);
        });
        return digests;
    }

    /// <summary>Reads a store that holds one value of a megabyte.</summary>
    private sealed class Reader : StateMachineActor<int>
    {
        public Reader(bool streams)
            : base(0)
        {
            var put = new PutRequest { Key = Bytes("k"), Value = ByteString.CopyFrom(new byte[1_000_000]) };
            var store = KeyCommands.Put(StoreState.Initial, put, default).Next;
            Command<TxnRequest>((state, request) =>
                (state, streams ? KeyCommands.Transact(store, request, default).Reply : Build(store, request)));
            Snapshot(state => state, state => state);
        }

        private static TxnResponse Build(StoreState store, TxnRequest request)
        {
            var header = new ResponseHeader { Revision = store.Revision };
            var reads = request.Success.Select(read => RangeReader.Read(store, store.Keys, read.RequestRange, header, budget: null));
            var responses = reads.Select(read => new ResponseOp { ResponseRange = read });
            return new TxnResponse { Header = header, Succeeded = true, Responses = { responses } };
        }
    }
}
