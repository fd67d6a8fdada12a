using System.Text;
using Akka.Smr.Ledger.Hosting;
using Akka.Smr.Ledger.Verification;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;
using static Akka.Smr.Ledger.Tests.Support.LedgerWorld;

namespace Akka.Smr.Ledger.Tests.Groups;

/// <summary>Calls the handler of the public routes on the simulated member n1.</summary>
[Trait("Category", "Slow")]
public sealed class PublicReadTests
{
    private readonly PublicLedgerRoute _route = new(Name);

    [Fact]
    public void Member_without_a_majority_serves_each_origin_and_an_ended_one_names_its_successor() => Run(ledger =>
    {
        var ended = ledger.Append("a").Checkpoint;
        ledger.Restart(Members);
        var current = ledger.Append("b", "n1").Checkpoint;
        Assert.Equal((404, "no-store", ""), Summary("tile/0/000"));
        ledger.Kill("n2", "n3");
        ledger.RunFor(5);

        var link = $"{current.OriginId}/checkpoint>; rel=\"successor-version\"";
        Assert.Equal((200, "no-store", $"<../{link}"), Summary($"{ended.OriginId}/checkpoint"));
        Assert.Equal((200, "max-age=31536000, immutable", $"<../../../../{link}"), Summary($"{ended.OriginId}/tile/0/000.p/2"));
        Assert.Equal((200, "no-store", ""), Summary($"{current.OriginId}/checkpoint"));
        Assert.Equal((200, "max-age=60", ""), Summary("tile/entries/000.p/4"));
        Assert.Equal((503, "no-store", ""), Summary("tile/0/000"));
        Assert.Equal((404, "no-store", ""), Summary("policy/2"));
        Assert.Equal(Bytes($"{current}"), ((MemoryStream)Get(ledger, "checkpoint").Body).ToArray());

        var head = Get(ledger, "tile/0/000.p/2", static http => http.Request.Method = "HEAD");
        Assert.Equal((64, 0), (head.ContentLength, head.Body.Length));
        Assert.Equal(304, Get(ledger, "tile/0/000.p/2", http => http.Request.Headers.IfNoneMatch = head.Headers.ETag).StatusCode);
        Assert.Equal(200, Get(ledger, "tile/0/000.p/2", http => http.Request.Headers.IfNoneMatch = $"\"{ended.OriginId}\"").StatusCode);
        Assert.ThrowsAny<Actor.AkkaException>(() => ledger.Await(ledger["n1"].Fetch("checkpoint", int.MaxValue)));

        ledger.Restart("n1");
        ledger.RunFor(15);
        Assert.Equal((503, "no-store", ""), Summary("checkpoint"));

        (int, string, string) Summary(string path)
        {
            var response = Get(ledger, path);
            return (response.StatusCode, $"{response.Headers.CacheControl}", $"{response.Headers.Link}");
        }
    });

    [Fact]
    public void Member_that_restarts_without_a_majority_serves_no_older_checkpoint_than_before() => Run(ledger =>
    {
        ledger.Append("a");
        TakeSnapshot();
        var served = ledger.Append("b").Checkpoint.Size;
        Assert.Equal(served, SizeIn(Get(ledger, "checkpoint")));
        RestartAlone();
        Assert.Equal(503, Get(ledger, "checkpoint").StatusCode);
        Assert.Equal(200, Get(ledger, "tile/0/000.p/2").StatusCode);

        ledger.Restart("n2", "n3");
        ledger.RunFor(10);
        Assert.InRange(served = SizeIn(Get(ledger, "checkpoint")), 3, 4);
        TakeSnapshot();
        RestartAlone();
        Assert.Equal(served, SizeIn(Get(ledger, "checkpoint")));

        void TakeSnapshot()
        {
            ledger.RunFor(2);
            Assert.True(ledger.Await(ledger.Group("p").TakeSnapshotOn(new GroupMember("n1", "akka.tcp://sim@n1:2552", "voter"))).IsDone);
        }

        void RestartAlone()
        {
            ledger.Kill(Members);
            ledger.Restart("n1");
            ledger.RunFor(15);
        }
    });

    [Fact]
    public async Task Monitor_behind_a_balancer_gets_no_alarm_from_a_member_that_has_missed_entries_and_a_rotation()
    {
        List<Task> advances = [];
        Run(ledger =>
        {
            var (verifier, first) = (new LedgerVerifier(ledger.Policy), ledger.Append("a").Checkpoint);
            ledger.RunFor(1);
            ledger.World.Network.Around("n1").Partition();
            ledger.Policy = PolicyOf("m2 m3", version: 2);
            (ledger.Keys["n2"], ledger.Keys["n3"]) = ([Key("n2"), Key("m2")], [Key("n3"), Key("m3")]);
            ledger.Restart("n2", "n3");
            ledger.RunFor(15);
            var last = ledger.Append("b").Checkpoint;
            Assert.Equal(first.Size, SizeIn(Get(ledger, "checkpoint")));

            advances.AddRange(Members[..2].Reverse().Select(node => verifier.Advance(new Balancer(path => Route(path, node)))));
            Assert.Equal((last.Size, 2), (verifier.Checkpoint?.Size, verifier.Policy.Version));

            // Every request but that for the checkpoint goes to the member that is cut off, and only its retry to another.
            HttpResponse Route(string path, string withCheckpoint) =>
                Get(ledger, path, node: path == "checkpoint" ? withCheckpoint : "n1") is { StatusCode: not 503 } answered
                    ? answered
                    : Get(ledger, path, node: "n2");
        });
        await Task.WhenAll(advances);
    }

    [Fact]
    public void Reader_waits_for_a_checkpoint_that_is_being_signed_but_only_once_if_it_is_stuck() => Run(
        ledger =>
        {
            var (witness, size) = (ledger.Witnesses[0], ledger.Append("a").Checkpoint.Size);
            var submitted = new TaskCompletionSource();
            ledger.RunFor(3);
            witness.KnowsOrigin = _ => submitted.TrySetResult();
            _ = ledger.Client.Append(Bytes("b"));
            ledger.Await(submitted.Task);
            Assert.Equal(size + 1, ServedSize());

            ledger.Await(ledger.Client.AppendWithoutProof(Bytes("refused by the witness")));
            ledger.RunFor(1);
            Assert.Equal(size + 1, ServedSize());
            var start = ledger.World.Now;
            Assert.Equal(size + 1, ServedSize());
            Assert.InRange((ledger.World.Now - start).TotalSeconds, 0, 0.1);

            long ServedSize() => SizeIn(Get(ledger, "checkpoint"));
        },
        static ledger => ledger.Policy = ledger.Policy.With(ledger.Witnesses[0]));

    [Fact]
    public void Stalled_readers_of_a_bundle_hold_one_page_each_and_are_limited() => Run(ledger =>
    {
        const string Bundle = "tile/entries/000.p/4";
        Array.ForEach(Members, _ => ledger.Append(new string('x', 40_000), "n1"));
        var readers = Enumerable.Range(0, 128).Select(static _ => new StalledStream()).ToList();
        foreach (var reader in readers)
        {
            _ = _route.Serve(Request(ledger, Bundle, http => http.Response.Body = reader));
            ledger.RunFor(0.02);
            Assert.InRange(reader.Length, 40_000, LedgerEntry.MaxBytes);
        }

        var refused = Get(ledger, Bundle);
        Assert.Equal((503, "no-store", "1"), (refused.StatusCode, $"{refused.Headers.CacheControl}", $"{refused.Headers.RetryAfter}"));
        Assert.Equal(200, Get(ledger, "checkpoint").StatusCode);
        ledger.World.After(TimeSpan.Zero, "resume", readers[0].Resumed.SetResult);
        ledger.RunFor(1);
        Assert.Equal(ledger.Await(ledger.Client.Fetch(Bundle, int.MaxValue)), readers[0].ToArray());
        Assert.Equal(200, Get(ledger, Bundle).StatusCode);
    });

    private static long SizeIn(HttpResponse response) =>
        LedgerCheckpoint.Parse(Encoding.UTF8.GetString(((MemoryStream)response.Body).ToArray())).Size;

    private static DefaultHttpContext Request(LedgerWorld ledger, string path, Action<HttpContext>? prepare, string node = "n1")
    {
        var system = ledger.World[node].System;
        ReplicatedLedgers.Get(system).Add(ledger[node]);
        var http = new DefaultHttpContext
        {
            RequestServices = new ServiceCollection().AddLogging().AddSingleton(system).BuildServiceProvider(),
            Request = { RouteValues = { ["path"] = path } },
            Response = { Body = new MemoryStream() },
        };
        prepare?.Invoke(http);
        return http;
    }

    private HttpResponse Get(LedgerWorld ledger, string path, Action<HttpContext>? prepare = null, string node = "n1")
    {
        var http = Request(ledger, path, prepare, node);
        ledger.Await(_route.Serve(http));
        return http.Response;
    }

    private sealed class Balancer(Func<string, HttpResponse> route) : ILedgerSource
    {
        public Task<byte[]?> Fetch(string path, int maxBytes, CancellationToken cancellationToken = default) =>
            Task.FromResult(route(path) is { StatusCode: 200 } response ? ((MemoryStream)response.Body).ToArray() : null);
    }

    private sealed class StalledStream : MemoryStream
    {
        public TaskCompletionSource Resumed { get; } = new();

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Write(buffer.Span);
            return new ValueTask(Resumed.Task);
        }
    }
}
