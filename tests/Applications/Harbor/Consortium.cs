using Akka.Actor;
using Akka.Smr.Byzantine;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Byzantine;
using Akka.Smr.Ledger.Verification;
using static Released.Support;

namespace Released;

/// <summary>Four parties. Each has a validator of the till, and one of the ledger "register".</summary>
internal static class Consortium
{
    private static readonly string[] Parties = ["north", "east", "south", "west"];

    private static readonly Lazy<ActorSystem> Clients = new(NewSystem);

    /// <summary>Returns the validators of the till. The key files exist only during the start, so the stored folders have none.</summary>
    public static async Task<Validator[]> Start()
    {
        List<Validator> tills = [];
        foreach (var name in Parties)
        {
            var (system, settings) = (NewSystem(), new LedgerSettings(LedgerPolicy.Load("client/register.policy"), [Keys.Of(name)]));
            await WithKey("register", name, options =>
                ByzantineLedger.Start<LedgerMachine<Bank>>(system, options, settings, Keys.Of(name)));
            tills.Add(await WithKey("till", name, options => Validator.Start(system, Props.Create<Till>(), options)));
        }

        return [.. tills];
    }

    public static ByzantineClient Connect(string genesis, string name) =>
        new(Clients.Value, Genesis.Load($"client/{genesis}.genesis"), Keys.Of(name)) { Timeout = TimeSpan.FromMinutes(1) };

    private static async Task<Validator> WithKey(string group, string name, Func<ValidatorOptions, Task<Validator>> start)
    {
        var folder = $"validators/{name}-{group}";
        Directory.CreateDirectory(folder);
        Keys.Of($"{name}-{group}").Save($"{folder}/validator.key");
        var genesis = Genesis.Load($"client/{group}.genesis");
        var validator = await start(new ValidatorOptions { Genesis = genesis, DataFolder = folder, Listen = Endpoint(group, name) });
        File.Delete($"{folder}/validator.key");
        return validator;
    }

    // The stored genesis files fix these ports.
    private static string Endpoint(string group, string name) =>
        $"127.0.0.1:{(group == "till" ? 26441 : 26445) + Array.IndexOf(Parties, name)}";

    private static ActorSystem NewSystem() => ActorSystem.Create("consortium", Validator.Config.WithFallback($$"""
        {{Logging}}
        akka.persistence.log.segment-size = 64 KiB
        akka.smr.group { request-timeout = 80 s, stuck-handler-report-after = 40 s, stuck-handler-timeout = 60 s }
        """));
}
