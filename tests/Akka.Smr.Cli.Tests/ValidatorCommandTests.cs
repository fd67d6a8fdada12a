using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Byzantine;
using Akka.Smr.Hosting;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Byzantine;
using Akka.Smr.Ledger.Tests.Support;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.StateMachines;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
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
        var (ports, file, key) = (FreePorts.Take(6), In("genesis.json"), In("op.key"));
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

        // Only three of these five run.
        var absent = $"https://127.0.0.1:{ports[5]}={(await Run("init", In("v5"), "v5")).Lines[0]}";
        (await Run("amend", [file, "--remove", "v1", .. roster[2..4], "--validator", absent])).Expect(ExitCode.Success);
        (await Run("sign", file, "--key", key, "--yes")).Expect(ExitCode.Success);
        (await Run("submit", file, "--key", key, "--timeout", "1")).Expect(ExitCode.Refused, "needs 4 of its 5");
        (await Run("submit", file, "--key", key, "--force")).Expect(ExitCode.Success);

        Task Start(int i)
        {
            var options = new ValidatorOptions { Genesis = Genesis.Load(file), DataFolder = In($"v{i}"), Listen = $"127.0.0.1:{ports[i]}" };
            return Validator.Start(NewSystem(), Props.Create<Empty>(), options);
        }
    }

    [Fact]
    public async Task Operator_exports_evidence_and_reads_the_status_backup_and_folder_of_a_validator()
    {
        var (ports, file, key) = (FreePorts.Take(4), In("genesis.json"), SigningKey.Generate("op"));
        var validators =
            ports.Select((port, i) => new ValidatorEndpoint(Validator.CreateKey(In($"v{i}"), $"v{i}"), new($"https://127.0.0.1:{port}")));
        var genesis =
            Genesis.Create("empty", new() { Validators = [.. validators], Clients = [key.PublicKey], Operators = [key.PublicKey] });
        await File.WriteAllTextAsync(file, genesis.ToJson());
        key.Save(In("op.key"));
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddAkka("v0", akka =>
            akka.AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend).WithValidator<Empty>(options => Configure(options, 0)));
        await using var app = builder.Build();
        app.MapSmr().RequireBearerToken(DepotApp.Token);
        await app.StartAsync();
        var tool = new Tool($"{app.Urls.Single()}/smr");
        await Shows("It needs 3 of the 4");

        // Without a quorum, the first round does not end. Its proposer forgets its votes until v0 has seen two blocks.
        using var client = new ByzantineClient(NewSystem(), genesis, key) { Timeout = TimeSpan.FromMinutes(2) };
        var command = client.Execute<object>("command");
        await Polling.Until("evidence", Equivocate, static one => one.Out.Contains("Evidence: v1", StringComparison.Ordinal));
        (await Run("evidence", file, In("evidence/v1-1.json"))).Expect(ExitCode.Success, "v1 signed two values");

        await Task.WhenAll(Start(2), Start(3));
        Assert.True((await command).IsDone);
        (await Shows("is degraded")).Expect(ExitCode.Unhealthy, "conflicting votes: v1");
        await Polling.Until("the command", () => tool.Run("status empty --json"), static one => (long)one.Json["commit"]! > 0);
        (await tool.Run("backup empty --without-leader --output", In("backup"))).Expect(ExitCode.Success);
        await app.StopAsync();
        foreach (var path in new[] { In("backup"), In("v0/replica") })
        {
            (await tool.Run("inspect", path)).Expect(ExitCode.Success, "empty");
            (await tool.Run("verify", path)).Expect(ExitCode.Success);
        }

        Task<Outcome> Shows(string words) =>
            Polling.Until(words, () => tool.Run("status empty"), one => one.Out.Contains(words, StringComparison.Ordinal));

        async Task<Outcome> Equivocate()
        {
            var validator = await Start(1);
            await Polling.Until(
                "a request", () => Task.FromResult(validator.Status), static own => own is { PendingRequests: > 0, Missing.Count: 2 });
            var status = await Run("status", file, "--key", In("op.key"), "--timeout", "1", "--evidence", In("evidence"));
            await _systems[^1].Terminate();
            Directory.Delete(In("v1/chain"), recursive: true);
            File.Delete(In("v1/validator.used"));
            return status;
        }

        Task<Validator> Start(int i) => Validator.Start(NewSystem(), Props.Create<Empty>(), Configure(new ValidatorOptions(), i));

        ValidatorOptions Configure(ValidatorOptions options, int i)
        {
            (options.Genesis, options.DataFolder, options.Listen) = (genesis, In($"v{i}"), $"127.0.0.1:{ports[i]}");
            options.AllowCopies = true;
            return options;
        }
    }

    [Fact]
    public async Task Status_reports_a_witness_that_does_not_answer()
    {
        var (ports, file) = (FreePorts.Take(4), In("genesis.json"));
        var keys = ports.Select(static (_, i) => SigningKey.Generate($"m{i}")).ToList();
        var members = keys.ConvertAll(static key => key.PublicKey);
        var validators =
            ports.Select((port, i) => new ValidatorEndpoint(Validator.CreateKey(In($"v{i}"), $"v{i}"), new($"https://127.0.0.1:{port}")));
        var genesis = Genesis.Create("audit", new() { Validators = [.. validators], Clients = members, Operators = members[..1] });
        await File.WriteAllTextAsync(file, genesis.ToJson());
        keys[0].Save(In("op.key"));
        var policy = LedgerPolicy.Parse($"{LedgerPolicy.Create("example.com/a", 3, members)}{new ModelWitness("x", members).PolicyLine}");
        await Task.WhenAll(keys.Select(Start));

        var status = await Polling.Until(
            "only the witness has a problem", () => Run("status", file, "--key", In("op.key")),
            static one => one.Out.Contains("The ledger on v0: The witness x", StringComparison.Ordinal)
                && !one.Out.Contains("not ready", StringComparison.Ordinal));
        status.Expect(ExitCode.Unhealthy);

        Task Start(SigningKey key, int i)
        {
            var system = NewSystem();
            var options = new ValidatorOptions { Genesis = genesis, DataFolder = In($"v{i}"), Listen = $"127.0.0.1:{ports[i]}" };
            var settings = new LedgerSettings(policy, [key]) { WitnessHttp = ModelWitness.Connect(system) };
            return ByzantineLedger.Start<LedgerMachine>(system, options, settings, key);
        }
    }

    private static Task<Outcome> Run(string verb, params string[] arguments) => new Tool().Run($"validators {verb}", arguments);

    private ActorSystem NewSystem()
    {
        _systems.Add(ActorSystem.Create("test", Validator.Config.WithFallback("akka.loglevel = OFF")));
        return _systems[^1];
    }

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
