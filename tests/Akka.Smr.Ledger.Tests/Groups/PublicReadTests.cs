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
        ledger.Kill("n2", "n3");
        ledger.RunFor(5);

        var link = $"{current.OriginId}/checkpoint>; rel=\"successor-version\"";
        Assert.Equal((200, "no-store", $"<../{link}"), Summary($"{ended.OriginId}/checkpoint"));
        Assert.Equal((200, "max-age=31536000, immutable", $"<../../../../{link}"), Summary($"{ended.OriginId}/tile/0/000.p/2"));
        Assert.Equal((200, "no-store", ""), Summary($"{current.OriginId}/checkpoint"));
        Assert.Equal((200, "max-age=60", ""), Summary("tile/entries/000.p/4"));
        Assert.Equal((404, "no-store", ""), Summary("tile/0/000"));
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

            long ServedSize() =>
                LedgerCheckpoint.Parse(Encoding.UTF8.GetString(((MemoryStream)Get(ledger, "checkpoint").Body).ToArray())).Size;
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

    private static DefaultHttpContext Request(LedgerWorld ledger, string path, Action<HttpContext>? prepare)
    {
        var system = ledger.World["n1"].System;
        ReplicatedLedgers.Get(system).Add(ledger["n1"]);
        var http = new DefaultHttpContext
        {
            RequestServices = new ServiceCollection().AddLogging().AddSingleton(system).BuildServiceProvider(),
            Request = { RouteValues = { ["path"] = path } },
            Response = { Body = new MemoryStream() },
        };
        prepare?.Invoke(http);
        return http;
    }

    private HttpResponse Get(LedgerWorld ledger, string path, Action<HttpContext>? prepare = null)
    {
        var http = Request(ledger, path, prepare);
        ledger.Await(_route.Serve(http));
        return http.Response;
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
