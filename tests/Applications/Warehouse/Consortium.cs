using Akka.Actor;
using Akka.Smr.Byzantine;
using static Released.Support;

namespace Released;

/// <summary>Four validators of the till. One of their blocks raises the feature level.</summary>
internal static class Consortium
{
    private static readonly string[] Parties = ["north", "east", "south", "west"];

    /// <summary>The key files exist only during the start, so the stored folders have none.</summary>
    public static async Task<Validator[]> Start()
    {
        List<Validator> validators = [];
        foreach (var name in Parties)
        {
            var folder = $"validators/{name}";
            Directory.CreateDirectory(folder);
            Keys.Of($"{name}-till").Save($"{folder}/validator.key");
            var genesis = Genesis.Load("client/till.genesis");
            var options = new ValidatorOptions { Genesis = genesis, DataFolder = folder, Listen = Endpoint(name) };
            validators.Add(await Validator.Start(NewSystem(), Props.Create<Till>(), options));
            File.Delete($"{folder}/validator.key");
        }

        return [.. validators];
    }

    public static ByzantineClient Connect() =>
        new(NewSystem(), Genesis.Load("client/till.genesis"), Keys.Of("ann")) { Timeout = TimeSpan.FromMinutes(1) };

    private static string Endpoint(string name) => $"127.0.0.1:{26467 + Array.IndexOf(Parties, name)}";

    private static ActorSystem NewSystem() => ActorSystem.Create("consortium", Validator.Config.WithFallback($$"""
        {{Logging}}
        akka.persistence.log.segment-size = 64 KiB
        akka.smr.group { request-timeout = 80 s, stuck-handler-report-after = 40 s, stuck-handler-timeout = 60 s }
        """));
}
