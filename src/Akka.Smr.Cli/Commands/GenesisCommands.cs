using System.CommandLine;
using Akka.Smr.Byzantine;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Cli.Commands;

/// <summary>The verbs that write the keys and the genesis file of a Byzantine group. They contact no validator.</summary>
internal static class GenesisCommands
{
    public static Argument<string> GenesisFile() => Parameters.Name("genesis", "The genesis file.");

    public static Option<string> KeyFile(string owner) =>
        new("--key") { Description = $"The private key of {owner}.", HelpName = "file", Required = true };

    /// <summary>Reports a malformed key or roster as the caller's mistake.</summary>
    public static T Checked<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception invalid) when (invalid is LedgerVerificationException or InvalidDataException or ArgumentException)
        {
            throw new CommandException(ExitCode.Usage, invalid.Message);
        }
    }

    public static Command Init(Verbs verbs) =>
        KeyVerb(verbs, "init", "Create a validator's key in its data folder, and print the public key.", Validator.CreateKey);

    public static Command Keygen(Verbs verbs) =>
        KeyVerb(verbs, "keygen", "Create the key file of a client or an operator, and print the public key.", static (file, name) =>
        {
            var key = SigningKey.Generate(name);
            key.Save(file);
            return key.PublicKey;
        });

    public static Command Create(Verbs verbs)
    {
        var (file, group, options) = (GenesisFile(), Parameters.Group(), new RosterOptions());
        return verbs.Create("genesis", "Write the genesis file of a new group.", [file, group, .. options.All], async call =>
        {
            var empty = new ValidatorRoster { Validators = [], Clients = [], Operators = [] };
            var genesis = Checked(() => Genesis.Create(call.Get(group), options.AddTo(empty, call)));
            await Write(call.Get(file), genesis, overwrite: false);
            call.Printer.Done($"Created the group {genesis.Name} with the id {genesis.Id}. Give this file to all validators and clients.");
        });
    }

    public static Command Amend(Verbs verbs)
    {
        var (file, options) = (GenesisFile(), new RosterOptions());
        var remove = new Option<string[]>("--remove") { Description = "Removes all keys of this name first.", HelpName = "name" };
        return verbs.Create("amend", "Add an unsigned amendment to a genesis file.", [file, remove, .. options.All], async call =>
        {
            var genesis = Genesis.Load(call.Get(file));
            var amended = Checked(() => genesis.Amend(options.AddTo(call.Get(remove)!.Aggregate(genesis.Roster, Without), call)));
            await Write(call.Get(file), amended, overwrite: true);
            call.Printer.Done(NextStep(amended));
        });
    }

    public static Command Sign(Verbs verbs)
    {
        var (file, key) = (GenesisFile(), KeyFile("an operator"));
        return verbs.Create("sign", "Show the last amendment of a genesis file, and sign it.", [file, key], async call =>
        {
            var signed = Checked(() => Genesis.Load(call.Get(file)).SignedBy(SigningKey.Load(call.Get(key)!)));
            var (before, after) = (Lines(signed.Previous!.Roster), Lines(signed.Roster));
            foreach (var change in before.Except(after)
                .Select(line => $"- {line}").Concat(after.Except(before).Select(line => $"+ {line}")))
                call.Printer.Note(change);
            await call.Confirm($"A signature for these changes to {signed.Name} ({signed.Id}) cannot be withdrawn.");
            await Write(call.Get(file), signed, overwrite: true);
            call.Printer.Done(NextStep(signed));
        });
    }

    private static Command KeyVerb(Verbs verbs, string verb, string description, Func<string, string, VerifyingKey> create)
    {
        var (path, name) = (Parameters.Name("path", "Where the private key is kept."), Parameters.Name("name", "The owner's name."));
        return verbs.Create(verb, description, [path, name], call =>
        {
            var key = Checked(() => create(call.Get(path), call.Get(name))).ToString();
            call.Printer.Result(new { Key = key }, () => call.Printer.Line(key));
            return Task.CompletedTask;
        });
    }

    private static string NextStep(Genesis genesis) => genesis.MissingSignatures > 0
        ? $"{genesis.MissingSignatures} more operators must run: smr validators sign"
        : "The amendment has enough signatures. Run: smr validators submit";

    private static List<string> Lines(ValidatorRoster roster) =>
    [
        .. roster.Validators.Select(static one => $"validator {one.Address}={one.Key}"),
        .. roster.Clients.Select(static key => $"client {key}"),
        .. roster.Operators.Select(static key => $"operator {key}"),
        $"version {roster.Version}", $"round timeout {roster.RoundTimeout}", $"clock tolerance {roster.ClockTolerance}",
    ];

    private static ValidatorRoster Without(ValidatorRoster roster, string name)
    {
        var rest = roster with
        {
            Validators = [.. roster.Validators.Where(one => one.Key.Name != name)],
            Clients = [.. roster.Clients.Where(key => key.Name != name)],
            Operators = [.. roster.Operators.Where(key => key.Name != name)],
        };
        return Lines(rest).Count < Lines(roster).Count ? rest : throw new InvalidDataException($"The roster has no key named {name}.");
    }

    private static async Task Write(string file, Genesis genesis, bool overwrite)
    {
        var draft = $"{file}.{Environment.ProcessId}.tmp";
        try
        {
#pragma warning disable RS0030 // A genesis is a public document, which validators and clients read as other users.
            await File.WriteAllTextAsync(draft, genesis.ToJson());
#pragma warning restore RS0030
            File.Move(draft, file, overwrite);
        }
        finally
        {
            File.Delete(draft);
        }
    }

    private sealed class RosterOptions
    {
        private readonly Option<string[]> _validators = new("--validator") { Description = "Adds a validator.", HelpName = "url=key" };
        private readonly Option<string[]> _clients = new("--client") { Description = "Adds a client.", HelpName = "key" };
        private readonly Option<string[]> _operators = new("--operator") { Description = "Adds an operator.", HelpName = "key" };
        private readonly Option<int?> _version = new("--machine-version") { Description = "The state machine's version. At first 1." };
        private readonly Option<int?> _timeout = new("--round-timeout") { Description = "In milliseconds. At first 1000." };
        private readonly Option<int?> _tolerance = new("--clock-tolerance") { Description = "In milliseconds. At first 2000." };

        public IEnumerable<Option> All => [_validators, _clients, _operators, _version, _timeout, _tolerance];

        public ValidatorRoster AddTo(ValidatorRoster roster, Invocation call) => new()
        {
            Validators = [.. roster.Validators, .. call.Get(_validators)!.Select(ParseValidator)],
            Clients = [.. roster.Clients, .. call.Get(_clients)!.Select(VerifyingKey.Parse)],
            Operators = [.. roster.Operators, .. call.Get(_operators)!.Select(VerifyingKey.Parse)],
            Version = call.Get(_version) ?? roster.Version,
            RoundTimeout = call.Get(_timeout) is { } timeout ? TimeSpan.FromMilliseconds(timeout) : roster.RoundTimeout,
            ClockTolerance = call.Get(_tolerance) is { } tolerance ? TimeSpan.FromMilliseconds(tolerance) : roster.ClockTolerance,
        };

        private static ValidatorEndpoint ParseValidator(string text) =>
            text.Split('=', 2) is [var url, var key] && Uri.TryCreate(url, UriKind.Absolute, out var address)
                ? new ValidatorEndpoint(VerifyingKey.Parse(key), address)
                : throw new InvalidDataException("--validator must be https://host:port=KEY, with the key from: smr validators init");
    }
}
