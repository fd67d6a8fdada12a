using System.Net;
using AuditedBank;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Outside;

/// <summary>Reads three members with real files over HTTP.</summary>
[Trait("Category", "Slow")]
public sealed class RunningClusterTests
{
    private const string GoPath = "/usr/share/gocode";

    [GoFact]
    public async Task Go_verifies_tiles_signatures_and_proofs_and_fails_when_one_stored_byte_is_changed()
    {
        await using var members = new Consortium(FreePorts.Take(6));
        await Task.WhenAll(Consortium.Names.Select(members.Start));
        var ledger = members.Ledger("n1");
        await Fill("early", 300);
        var proof = await ledger.Append(Bytes("needle"));
        await Fill("late", 500);

        // If only two members had voted so far, the restart of one would append a new origin after the checkpoint below.
        await Polling.Until("all three sign", () => ledger.Calls.Head(null, default), static seen => seen.Head.Roster.Count == 3);
        await members.WhileStopped("n3", static folder => Insider.Replace(folder, Bytes("late 123"), Bytes("late 124")));
        var latest = await ledger.Checkpoint();
        var growth = (await ledger.ProveGrowth(proof.Checkpoint.Size, latest)).Select(Convert.ToBase64String);

        // A public read shows only what the member has applied.
        await Task.WhenAll(Consortium.Names.Select(name => members.WaitUntilServes(name, latest)));
        Assert.Equal($"verified {latest.Size} entries\n", await Go("n2"));
        Assert.Contains("the entries do not have the signed root", await Go("n3"));

        using var http = new HttpClient();
        Assert.Equal((HttpStatusCode.OK, "max-age=31536000, immutable"), await Get($"{latest.OriginId}/tile/0/000"));
        Assert.Equal((HttpStatusCode.OK, "max-age=60"), await Get("tile/0/000"));
        using var head = await http.SendAsync(new HttpRequestMessage(HttpMethod.Head, $"{members.UrlOf("n1")}/tile/0/000"));
        Assert.Equal(8192, head.Content.Headers.ContentLength);
        foreach (var path in new[] { "", $"{latest.OriginId}/tile/0/003", "1/checkpoint", "policy/2", "tile/7/000.p/127" })
            Assert.Equal((HttpStatusCode.NotFound, "no-store"), await Get(path));

        Task Fill(string text, int count) => Task.WhenAll(Enumerable.Range(0, count).Select(i => ledger.Append(Bytes($"{text} {i}"))));

        Task<string> Go(string member) => RunGo(
            [$"{members.UrlOf(member)}", "needle", $"{proof}", string.Join(' ', growth),
                .. members.Policy.Signers.Select(key => $"{key}")]);

        async Task<(HttpStatusCode, string)> Get(string path)
        {
            using var response = await http.GetAsync(new Uri($"{members.UrlOf("n1")}/{path}"));
            return (response.StatusCode, $"{response.Headers.CacheControl}");
        }
    }

    [Fact]
    public async Task Example_proves_a_transfer_and_finds_the_altered_member()
    {
        var output = string.Join('\n', await ExampleProgram.Run("AuditedBank", ports: 6));
        Assert.Contains("\"Amount\":70} was applied", output);
        Assert.Matches(@"n3: Entry \d does not match the signed checkpoint", output);
    }

    private static async Task<string> RunGo(string[] arguments)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "Outside", "check.go");
        var result = await new ProcessLauncher("go", ["run", program, .. arguments])
        {
            Environment = { ["GO111MODULE"] = "off", ["GOPATH"] = GoPath, ["GOCACHE"] = Path.Combine(AppContext.BaseDirectory, "go") },
        }.Run(TimeSpan.FromMinutes(8));
        return result.Output;
    }

    private sealed class GoFactAttribute : FactAttribute
    {
        public GoFactAttribute()
        {
            if (!File.Exists("/usr/bin/go") || !Directory.Exists($"{GoPath}/src/golang.org/x/mod/sumdb"))
                Skip = "Go or its transparency log packages are missing: install Debian's golang-go and golang-golang-x-mod-dev.";
        }
    }
}
