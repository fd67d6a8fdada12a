using System.CommandLine;

namespace Akka.Smr.Cli.Commands;

/// <summary>The options that every command accepts.</summary>
internal sealed class GlobalOptions
{
    private const int MaxTimeoutSeconds = 7 * 24 * 60 * 60;

    public Option<string?> Url { get; } = new("--url")
    {
        Description = "Where a node serves MapSmr, such as http://10.0.0.1:8080/smr, or several URLs with commas. Default: SMR_URL.",
        Recursive = true,
    };

    public Option<string?> Token { get; } = new("--token")
    {
        Description = "The bearer token. Other users can see command lines, so prefer the variable SMR_TOKEN or --token-file.",
        Recursive = true,
    };

    public Option<string?> TokenFile { get; } = FileOption("--token-file", "A file that contains the bearer token.");

    public Option<string?> CaFile { get; } =
        FileOption("--ca-file", "The certificate authorities to trust instead of the machine's, as PEM. Default: SMR_CA_FILE.");

    public Option<string?> CertFile { get; } = FileOption("--cert-file", "The certificate to present, as PEM. Default: SMR_CERT_FILE.");

    public Option<string?> KeyFile { get; } = FileOption("--key-file", "The certificate's key, as PEM. Default: SMR_KEY_FILE.");

    public Option<bool> Json { get; } = new("--json") { Description = "Print JSON instead of tables.", Recursive = true };

    public Option<bool> Yes { get; } =
        new("--yes", "-y") { Description = "Confirm a dangerous command without a prompt.", Recursive = true };

    public Option<long> Timeout { get; } = new Option<long>("--timeout")
    {
        Description = "How many seconds to wait for a response, or for a change to complete.",
        HelpName = "seconds",
        DefaultValueFactory = static _ => 300,
        Recursive = true,
    }.Within(1, MaxTimeoutSeconds);

    public IEnumerable<Option> All => [Url, Token, TokenFile, CaFile, CertFile, KeyFile, Json, Yes, Timeout];

    private static Option<string?> FileOption(string name, string description) =>
        new Option<string?>(name) { Description = description, HelpName = "file", Recursive = true }.NotEmpty();
}
