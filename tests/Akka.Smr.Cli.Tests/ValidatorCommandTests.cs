using Akka.Actor;
using Akka.Smr.Byzantine;
using Akka.Smr.Cluster.Tests;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Cli.Tests;

[Trait("Category", "Slow")]
public sealed class ValidatorCommandTests : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-validators-");
    private readonly List<ActorSystem> _systems = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(static system => system.Terminate()));
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Operator_creates_a_group_and_replaces_a_validator_that_never_started()
    {
        var (ports, file, key) = (FreePorts.Take(5), In("genesis.json"), In("op.key"));
        List<string> roster = ["--operator", (await Run("keygen", key, "op")).Lines[0]];
        for (var i = 0; i < 5; i++)
            roster.AddRange("--validator", $"https://127.0.0.1:{ports[i]}={(await Run("init", In($"v{i}"), $"v{i}")).Lines[0]}");
        (await Run("keygen", key, "op")).Expect(ExitCode.Refused, "exists");
        (await Run("genesis", [file, "empty", .. roster[..8]])).Expect(ExitCode.Usage, "but has 3");
        (await Run("genesis", [file, "empty", .. roster[..10]])).Expect(ExitCode.Success);
        (await Run("genesis", [file, "empty", .. roster[..10]])).Expect(ExitCode.Refused, "exists");
        await Task.WhenAll(Start(1), Start(2), Start(3), Start(4));
        (await Run("status", file, "--key", key, "--timeout", "1")).Expect(ExitCode.Unhealthy, "v0: ");

        (await Run("amend", file, "--remove", "v9")).Expect(ExitCode.Usage, "no key named v9");
        (await Run("amend", [file, "--remove", "v0", .. roster[10..]])).Expect(ExitCode.Success, "1 more");
        (await Run("submit", file, "--key", key)).Expect(ExitCode.Usage, "1 more");
        (await Run("sign", file, "--key", key)).Expect(ExitCode.NotConfirmed, "+ validator");
        (await Run("sign", file, "--key", key, "--yes")).Expect(ExitCode.Success, "submit");
        (await Run("submit", file, "--key", key)).Expect(ExitCode.Success);
        await Polling.Until("four ready validators", () =>
            Run("status", file, "--key", key, "--json"), one => one.Code == ExitCode.Success);
        (await Run("evidence", file, file)).Expect(ExitCode.Unhealthy, "evidence is invalid");

        Task Start(int i)
        {
            _systems.Add(ActorSystem.Create("test", Validator.Config.WithFallback("akka.loglevel = OFF")));
            var options = new ValidatorOptions { Genesis = Genesis.Load(file), DataFolder = In($"v{i}"), Listen = $"127.0.0.1:{ports[i]}" };
            return Validator.Start(_systems[^1], Props.Create<Empty>(), options);
        }
    }

    private static Task<Outcome> Run(string verb, params string[] arguments) => new Tool().Run($"validators {verb}", arguments);

    private string In(string name) => Path.Combine(_folder.FullName, name);

    private sealed class Empty : StateMachineActor<int>
    {
        public Empty()
            : base(0)
        {
            Command<string>(static (state, _) => (state, null));
            Snapshot(static state => state, static saved => saved);
        }
    }
}
