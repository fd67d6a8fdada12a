using Akka.Smr.Cli.Http;
using Bank.Depot;
using Xunit;

namespace Akka.Smr.Cli.Tests.Server;

/// <summary>Runs <c>smr ledger</c> against the ledger of <c>smr serve</c>.</summary>
[Collection(TestCollections.Processes)]
[Trait("Category", "Slow")]
public sealed class LedgerCommandTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-ledger-");
    private readonly int[] _ports = FreePorts.Take(3);

    private string PublicUrl => $"http://127.0.0.1:{_ports[1]}/ledger";

    [Fact]
    public async Task Entry_is_appended_proven_and_audited_and_a_wiped_server_is_found_out()
    {
        var signer = (await Run("keygen n1 ./n1.key --post-quantum")).Expect(ExitCode.Success).Out;
        (await Run("keygen n1 ./n1.key")).Expect(ExitCode.Refused, "already exists");
        (await Run("keygen a+b ./other.key")).Expect(ExitCode.Usage, "printable ASCII");
        await File.WriteAllTextAsync(PathOf("policy"), $"origin example.com/audit\nquorum 1\n{signer}");
        await File.WriteAllBytesAsync(PathOf("entry"), [.. Enumerable.Range(0, ushort.MaxValue).Select(static i => (byte)i)]);
        await File.WriteAllTextAsync(PathOf("reserved"), "akka.smr/x");
        using (var server = await Serve("data", "--public-ledger"))
        {
            (await Run("append ledger ./entry ./proof")).Expect(ExitCode.Success, "entry 1");
            (await Run("append ledger ./entry ./proof")).Expect(ExitCode.Refused, "already exists");
            (await Run("append ledger ./reserved ./none")).Expect(ExitCode.Refused, "reserved");
            (await Run("append journal ./entry ./none")).Expect(ExitCode.Refused, "not a ledger");
            (await Run("prove ledger 2 ./copy ./second --policy ./policy")).Expect(ExitCode.Refused, "0 to 1");
            (await Run("prove ledger 1 ./copy ./second --policy ./policy")).Expect(ExitCode.Success);
            Assert.Equal(2, (await Run($"audit {PublicUrl} --policy ./policy --save ./last --json")).Json.Number("size"));
            using var http = new HttpClient();
            foreach (var tile in "tile/0/000.p tile/entries/000.p".Split(' '))
            {
                Directory.CreateDirectory(PathOf($"last/{tile}"));
                await File.WriteAllBytesAsync(PathOf($"last/{tile}/2"), await http.GetByteArrayAsync(new Uri($"{PublicUrl}/{tile}/2")));
            }

            server.Terminate();
            await server.ExpectExit(0);
        }

        (await Run("audit ./last --policy ./policy")).Expect(ExitCode.Success, "All 2 entries");
        (await Run("verify ./copy ./proof --policy ./policy")).Expect(ExitCode.Success, "Entry 1 is among");
        (await Run("verify ./reserved ./second --policy ./policy")).Expect(ExitCode.Unhealthy, "does not show");
        (await Run("verify ./entry ./entry --policy ./policy")).Expect(ExitCode.Unhealthy, "malformed");
        (await Run($"audit {PublicUrl} --policy ./policy")).Expect(ExitCode.Unavailable);

        using var wiped = await Serve("empty");
        (await Run("append ledger ./entry ./third")).Expect(ExitCode.Success);
        (await Run("audit ledger --policy ./policy")).Expect(ExitCode.Success, "All 2 entries");
        (await Run("audit ledger --policy ./last/policy.txt --since ./last/checkpoint")).Expect(ExitCode.Unhealthy, "has lost entries");
        (await Run($"audit {PublicUrl} --policy ./policy")).Expect(ExitCode.Unhealthy, "has no checkpoint");
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);

    private Task<Outcome> Run(string line) => new Tool($"http://127.0.0.1:{_ports[1]}/smr")
        .Run("ledger", [.. line.Split(' ').Select(word => word is ['.', '/', .. var name] ? PathOf(name) : word)]);

    private async Task<ChildProcess> Serve(string data, params string[] more)
    {
        var server = RunningProgram.Smr(
            ["serve", "--data", PathOf(data), $"--peer-port={_ports[0]}", $"--http-port={_ports[1]}", $"--etcd-port={_ports[2]}", .. more],
            ("SMR_LEDGER_POLICY", PathOf("policy")), ("SMR_LEDGER_KEYS", PathOf("n1.key")), ("SMR_TOKEN", DepotApp.Token));
        await server.WaitForLine("Listening.");
        await new Tool($"http://127.0.0.1:{_ports[1]}/smr").Run("status --wait --timeout 60");
        return server;
    }
}
