using Akka.Smr.Byzantine;
using Akka.Smr.Ledger.Verification;

namespace Consortium;

/// <summary>The files of all parties. Real organisations each keep their own keys, and exchange only the public ones.</summary>
internal sealed class Site(string folder)
{
    public static readonly string[] Organisations = ["north", "east", "south", "west"];

    public static string[] Ports { get; } =
        (Environment.GetEnvironmentVariable("PORTS") ?? string.Join(' ', Enumerable.Range(7400, 9))).Split(' ');

    public string Folder => folder;

    public LedgerPolicy Policy => LedgerPolicy.Load(PathOf("policy.txt"));

    public string PathOf(string name) => Path.Combine(folder, name);

    public SigningKey KeyOf(string name) => SigningKey.Load(PathOf($"{name}.key"));

    public Genesis GenesisOf(string group) => Genesis.Load(PathOf($"{group}.json"));

    public ValidatorOptions OptionsOf(string group, string name) =>
        new() { Genesis = GenesisOf(group), DataFolder = PathOf($"{name}-{group}"), Listen = EndpointOf(group, name) };

    public void Create()
    {
        VerifyingKey[] members = [.. Organisations.Select(CreateKey)], customers = [CreateKey("ann"), CreateKey("bob")];
        File.WriteAllText(PathOf("policy.txt"), LedgerPolicy.Create("example.com/consortium", quorum: 3, members).ToString());
        foreach (var (group, clients) in new[] { ("bank", customers), ("ledger", [.. customers, .. members]) })
        {
            var validators = Organisations.Select(name =>
                new ValidatorEndpoint(Validator.CreateKey(PathOf($"{name}-{group}"), name), new Uri($"https://{EndpointOf(group, name)}")));
            var roster = new ValidatorRoster { Validators = [.. validators], Clients = clients, Operators = members };
            File.WriteAllText(PathOf($"{group}.json"), Genesis.Create(group, roster).ToJson());
        }
    }

    private static string EndpointOf(string group, string name) =>
        $"127.0.0.1:{Ports[Array.IndexOf(Organisations, name) + (group == "bank" ? 0 : Organisations.Length)]}";

    private VerifyingKey CreateKey(string name)
    {
        SigningKey.Generate(name).Save(PathOf($"{name}.key"));
        return KeyOf(name).PublicKey;
    }
}
