using System.IO.Compression;
using System.Net;
using Akka.Smr.Ledger.Verification;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Verifiers;

/// <summary>Verifies copies in the layout of c2sp.org/tlog-tiles.</summary>
public sealed class StaticCopyTests
{
    private static readonly LedgerPolicy Policy = PolicyOf("n1 n2");

    [Theory]
    [InlineData(300)]
    [InlineData(200)] // A full tile has replaced the partial one.
    public async Task Folder_and_compressing_object_store_pass_an_audit_until_an_entry_is_altered(int size)
    {
        using var folder = new TemporaryFolder();
        var (ledger, source) = (MemoryLedger.Of(300), new FolderLedgerSource(folder.Path));
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "checkpoint"), $"{ledger.Checkpoint(size)}");
        foreach (var tile in "0/000 0/001.p/44 1/000.p/1 entries/000 entries/001.p/44".Split(' '))
            await Copy(ledger, tile);
        using var http = new HttpClient(new ObjectStore(source));

        Assert.Equal(size, (await new LedgerVerifier(Policy, ledger.Checkpoint(7)).Audit(source)).Checkpoint.Size);
        await new LedgerVerifier(Policy).Audit(new HttpLedgerSource(http, new Uri("http://127.0.0.1")));
        await Copy(MemoryLedger.Of(300, changed: 9), "entries/000");
        await FailsAsync(LedgerFailure.Mismatch, new LedgerVerifier(Policy).Audit(source), "Entry 9");

        async Task Copy(MemoryLedger from, string tile)
        {
            var file = Path.Combine(folder.Path, "tile", tile);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            await File.WriteAllBytesAsync(file, (await from.Fetch($"1/tile/{tile}", int.MaxValue))!);
        }
    }

    [Fact]
    public async Task Member_that_forks_during_a_read_is_not_reported_as_altered()
    {
        var (source, successor, reads) = (MemoryLedger.Of(5), MemoryLedger.Of(5, changed: 4, originId: "2"), 0);
        var later = new Dictionary<string, byte[]?>
        {
            ["checkpoint"] = Bytes($"{successor.Checkpoint(5)}"),
            ["tile/0/000.p/5"] = await successor.Fetch("2/tile/0/000.p/5", int.MaxValue),
        };
        source.Alter = (path, bytes) => reads++ == 0 ? bytes : later.GetValueOrDefault(path);
        await FailsAsync(LedgerFailure.Mismatch, new LedgerVerifier(Policy).Advance(source), "Retry");
    }

    [Fact]
    public async Task Request_that_a_busy_server_refuses_is_retried_ten_times()
    {
        using var http = new HttpClient(new BusyServer(refusals: 21));
        var source = new HttpLedgerSource(http, new Uri("http://127.0.0.1"));
        await Assert.ThrowsAsync<HttpRequestException>(() => source.Fetch("checkpoint", 1));
        Assert.NotNull(await source.Fetch("checkpoint", 1));
    }

    private sealed class BusyServer(int refusals) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(refusals-- > 0
                ? new HttpResponseMessage(HttpStatusCode.ServiceUnavailable) { Headers = { RetryAfter = new(TimeSpan.Zero) } }
                : new HttpResponseMessage());
    }

    private sealed class ObjectStore(FolderLedgerSource files) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (await files.Fetch(request.RequestUri!.AbsolutePath, int.MaxValue, cancellationToken) is not { } bytes)
                return new HttpResponseMessage(HttpStatusCode.Forbidden);
            using var body = new MemoryStream();
            await using (var gzip = new GZipStream(body, CompressionMode.Compress))
                await gzip.WriteAsync(bytes, cancellationToken);
            return new() { Content = new ByteArrayContent(body.ToArray()) { Headers = { ContentEncoding = { "gzip" } } } };
        }
    }
}
