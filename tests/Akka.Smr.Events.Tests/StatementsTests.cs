using Statements;
using Xunit;

namespace Akka.Smr.Events.Tests;

/// <summary>Runs the Statements example and its read model as processes, and kills them.</summary>
[Trait("Category", "Slow")]
public sealed class StatementsTests : IAsyncLifetime
{
    private const int Reader = 3;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    private readonly int[] _ports = FreePorts.Take(3);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-statements-");

    // The three members, followed by the reader.
    private readonly ChildProcess[] _processes = new ChildProcess[Reader + 1];
    private Akka.Actor.ActorSystem _here = null!;

    private SmrClient Client => Smr.Get(_here).Client(Statements.Node.Group);

    private string File => Path.Combine(_folder.FullName, "statements.db");

    public Task InitializeAsync()
    {
        for (var i = 0; i < _processes.Length; i++)
            Start(i);
        _here = Statements.Node.StartOutside(_ports);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _here.Terminate();
        foreach (var process in _processes)
            await process.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    /// <summary>Kills the leader while a payment is in flight, and the reader at random moments.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task Each_payment_counts_once_in_the_read_model_when_the_leader_or_reader_is_killed()
    {
        var random = new Random(20261220);
        var payments = 0L;
        for (var round = 0; round < Soak.Seeds(regular: 4, soak: 8); round++)
        {
            for (var i = 0; i < 25; i++)
                await Pay(++payments);
            var underWay = Pay(++payments);
            if (round % 2 == 0)
                await KillLeader();
            if (random.Next(3) > 0 || round == 2)
                await KillAndStart(Reader);
            await underWay;
        }

        var balances = await Balances();
        await Until(() => Sums().Sum(line => line.Lines) >= 2 * payments);
        Assert.Equal(balances.Cents, Sums().ToDictionary(line => line.Account, line => line.Cents));
        Assert.Equal(2 * payments, Sums().Sum(line => line.Lines));
        Assert.False(_processes[Reader].HasExited, _processes[Reader].Describe());
    }

    /// <summary>Retries until the payment is acknowledged. The session ensures that it is applied once.</summary>
    private async Task Pay(long number)
    {
        var pay = new Pay($"from {number % 3}", $"to {number % 5}", number);
        while (!(await Client.Execute<long>(pay, "payments", number)).IsDone)
        {
        }
    }

    private async Task<Balances> Balances()
    {
        while (true)
        {
            if (await Client.Query<Balances>(new GetBalances()) is { IsDone: true } answer)
                return answer.Value!;
        }
    }

    private async Task KillLeader()
    {
        var leader = "";
        while (leader.Length == 0)
        {
            try
            {
                leader = (await Client.Status()).Leader ?? "";
            }
            catch (SmrRejectedException)
            {
                // No member has replied yet.
            }
        }

        await KillAndStart(leader[^1] - '1');
    }

    private async Task KillAndStart(int process)
    {
        await _processes[process].Kill();
        await _processes[process].DisposeAsync();
        Start(process);
    }

    private void Start(int process)
    {
        string[] arguments = process == Reader ? ["read"] : ["member", $"{process + 1}"];
        _processes[process] = new ProcessLauncher("dotnet", [Path.Combine(AppContext.BaseDirectory, "Statements.dll"), .. arguments])
        {
            IsShortRun = true,
            Environment = { ["PORTS"] = string.Join(' ', _ports), ["DATA"] = _folder.FullName },
        }.Start();
    }

    private List<(string Account, long Lines, long Cents)> Sums()
    {
        using var database = ReadModel.Open(File);
        return [.. ReadModel.Sums(database)];
    }

    private async Task Until(Func<bool> condition)
    {
        for (var deadline = DateTime.UtcNow + WaitTimeout; !condition(); await Task.Delay(50))
            Assert.True(
                DateTime.UtcNow < deadline, $"The read model does not come to have all payments. {_processes[Reader].Describe()}");
    }
}
