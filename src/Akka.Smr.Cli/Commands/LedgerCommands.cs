using System.CommandLine;
using Akka.Shared;
using Akka.Smr.Cli.Http;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands under <c>ledger</c>.</summary>
internal static class LedgerCommands
{
    public static Command Define(Verbs verbs) => new("ledger", "Append to a ledger, and verify it without trusting its nodes.")
    {
        Keygen(verbs), Append(verbs), Prove(verbs), Verify(verbs), Audit(verbs),
    };

    private static Command Keygen(Verbs verbs)
    {
        var (name, file) = (Parameters.Name("name", "The key's name."), Parameters.Name("file", "The new file for the private key."));
        var postQuantum = Parameters.Flag("--post-quantum", "Sign checkpoints with ML-DSA-44 too.");
        return verbs.Create("keygen", "Create a key, and print its line for the policy.", [name, file, postQuantum], call =>
        {
            var key = AsUsage(() => SigningKey.Generate(call.Get(name), call.Get(postQuantum)));
            key.Save(call.Get(file));
            call.Printer.Result(new { PublicKey = $"{key.PublicKey}" }, () => call.Printer.Line($"signer {key.PublicKey}"));
            return Task.CompletedTask;
        });
    }

    private static Command Append(Verbs verbs)
    {
        var (ledger, entry, proof) = (Parameters.Name("ledger", "The ledger's name."), EntryFile(), ProofFile());
        return verbs.Create("append", "Append a file as an entry, and write its proof.", [ledger, entry, proof], async call =>
        {
            var request = new { Entry = ReadEntry(call.Get(entry)) };
            CheckNew(call.Get(proof));
            var appended = await call.Api.Post(Target.Group(call.Get(ledger)), "admin/ledger", request);
            call.Printer.Result(appended, () => call.Printer.Line($"Appended entry {appended.Number("index")}."));
            PrivateFiles.Write(call.Get(proof), appended.Text("proof") ?? "");
        });
    }

    private static Command Prove(Verbs verbs)
    {
        var (ledger, entry, proof, policy) = (NameOrUrl(), EntryFile(), ProofFile(), PolicyFile());
        var index = new Argument<long>("index") { Description = "The entry's position, from 0." };
        return Verifying(verbs, "prove", "Write an entry and its proof.", [ledger, index, entry, proof, policy], async call =>
        {
            var verifier = new LedgerVerifier(Load(call, policy));
            Array.ForEach([call.Get(entry), call.Get(proof)], CheckNew);
            using var source = new LedgerSource(call, call.Get(ledger));
            if ((await verifier.Advance(source, call.Cancellation)).Size is var size && (call.Get(index) < 0 || call.Get(index) >= size))
                throw new CommandException(ExitCode.Refused, $"The ledger has the entries 0 to {size - 1}, but not {call.Get(index)}.");
            var found = await verifier.Prove(call.Get(index), source, call.Cancellation);
            PrivateFiles.Write(call.Get(entry), found.Entry);
            PrivateFiles.Write(call.Get(proof), found.Proof.ToString());
            Report(call, found.Entry, found.Proof);
        });
    }

    private static Command Verify(Verbs verbs)
    {
        var (entry, proof, policy) = (EntryFile(), ProofFile(), PolicyFile());
        return Verifying(verbs, "verify", "Check an entry's proof offline.", [entry, proof, policy], call =>
        {
            var (bytes, parsed) = (ReadEntry(call.Get(entry)), LedgerProof.Load(call.Get(proof)));
            new LedgerVerifier(Load(call, policy)).Verify(bytes, parsed);
            Report(call, bytes, parsed);
            return Task.CompletedTask;
        });
    }

    private static Command Audit(Verbs verbs)
    {
        var (ledger, policy) = (NameOrUrl(), PolicyFile());
        var since = Parameters.Text("--since", "file", "An earlier checkpoint, which the ledger must extend.");
        var save = Parameters.Text("--save", "folder", "Receives the files checkpoint and policy.txt, for the next audit.");
        return Verifying(verbs, "audit", "Check all entries, signatures and transactions.", [ledger, policy, since, save], async call =>
        {
            var verifier = new LedgerVerifier(Load(call, policy), call.Get(since) is { } file ? LedgerCheckpoint.Load(file) : null);
            using var source = new LedgerSource(call, call.Get(ledger));
            var found = await call.Printer.WithProgress(
                "Auditing",
                report => verifier.Audit(source, (index, _) => report(index + 1, verifier.Checkpoint!.Size), call.Cancellation));
            if (call.Get(save) is { } folder)
            {
                Replace(folder, "policy.txt", verifier.Policy);
                Replace(folder, "checkpoint", found.Checkpoint);
            }

            var (origin, size, root) = (found.Checkpoint.Origin, found.Checkpoint.Size, Convert.ToBase64String(found.Checkpoint.Root.Span));
            call.Printer.Result(
                new { origin, size, root, found.Origins, found.PolicyChanges, found.Gaps, found.AppliedTransactions, found.Conflicts },
                () =>
                {
                    call.Printer.Line($"All {size} entries of {origin} match the signed root {root}.");
                    call.Printer.Table(
                        ["Origins", "Policy changes", "Gaps", "Transactions", "Conflicts"],
                        [[found.Origins, found.PolicyChanges, found.Gaps, found.AppliedTransactions, found.Conflicts]]);
                });
        });
    }

    private static Command Verifying(Verbs verbs, string name, string description, Symbol[] parameters, Func<Invocation, Task> run) =>
        verbs.Create(name, description, parameters, async call =>
        {
            try
            {
                await run(call);
            }
            catch (LedgerVerificationException failure)
            {
                foreach (var line in failure.Evidence.SelectMany(static checkpoint => checkpoint.ToString().Split('\n')))
                    call.Printer.Note(line);
                throw new CommandException(ExitCode.Unhealthy, failure.Message);
            }
        });

    private static void Report(Invocation call, byte[] entry, LedgerProof proof) => call.Printer.Done(
        $"Entry {proof.Index} is among the {proof.Checkpoint.Size} signed entries of {proof.Checkpoint.Origin}."
        + (TransactionEntry.Is(entry) ? $" The transaction {TransactionEntry.Parse(entry)}" : ""));

    private static Argument<string> NameOrUrl() =>
        Parameters.Name("ledger", "The ledger's name at --url, its public URL, or the path of a copy, such as ./mirror.");

    private static Argument<string> EntryFile() => Parameters.Name("entry", "The entry's file.");

    private static Argument<string> ProofFile() => Parameters.Name("proof", "The proof's file.");

    private static Option<string?> PolicyFile() =>
        new Option<string?>("--policy") { Description = "The policy that you trust.", HelpName = "file", Required = true }.NotEmpty();

    private static LedgerPolicy Load(Invocation call, Option<string?> policy) => AsUsage(() => LedgerPolicy.Load(call.Get(policy)!));

    private static T AsUsage<T>(Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (LedgerVerificationException invalid)
        {
            throw new CommandException(ExitCode.Usage, invalid.Message);
        }
    }

    private static byte[] ReadEntry(string file)
    {
        using var stream = File.OpenRead(file);
        var buffer = new byte[LedgerEntry.MaxBytes + 1];
        return stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) is <= LedgerEntry.MaxBytes and var length
            ? buffer[..length]
            : throw new CommandException(ExitCode.Usage, $"{file} exceeds the {LedgerEntry.MaxBytes} bytes of an entry. Use its hash.");
    }

    /// <summary>Throws unless a file can be created. An append cannot be undone, and a proof may be the only one of its kind.</summary>
    private static void CheckNew(string file) =>
        PrivateFiles.Open(file, FileMode.CreateNew, FileAccess.Write, FileShare.Read, FileOptions.DeleteOnClose).Dispose();

    private static void Replace(string folder, string name, object text)
    {
        var file = Path.Combine(PrivateFiles.CreateFolder(folder), name);
        PrivateFiles.Write($"{file}.new", $"{text}");
        File.Move($"{file}.new", file, overwrite: true);
    }
}
