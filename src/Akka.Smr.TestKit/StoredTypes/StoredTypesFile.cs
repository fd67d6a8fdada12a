using Akka.Shared;
using Akka.Smr.StateMachines.Schema;

namespace Akka.Smr.TestKit.StoredTypes;

/// <summary>The file in a user's repository: a <see cref="TypeDescription"/>, and any lines that accept a change or a loss.</summary>
internal sealed class StoredTypesFile(string path)
{
    private const string Accept = "accept ";
    private const string Comment =
        "# The stored types. A test compares the code with this file, and updates it after a safe change. Commit it.\n";

    /// <summary>
    /// Throws <see cref="StoredTypesException"/> for unsafe changes that the file does not accept. Otherwise updates it, and then throws
    /// for lost references that it does not accept. The line that accepts such a loss stays for as long as the type has it.
    /// </summary>
    public void CompareAndUpdate(TypeDescriber code)
    {
        var (current, owner) = (code.Describe(isForSnapshot: false), code.Versions[0].Owner.Name);

        // Reading removes a byte order mark.
        var stored = Paths.IsFile(path) ? File.ReadAllText(path) : "";
        var lines = stored.ReplaceLineEndings("\n").Split('\n');
        var accepted = lines.Where(IsAcceptance).Select(static line => line.TrimStart()[Accept.Length..].Trim()).ToHashSet();
        var losses = code.LossesIn(current).Distinct().OrderBy(static loss => loss.Subject, StringComparer.Ordinal).ToList();
        var kept = losses.Select(static loss => loss.Subject).Where(accepted.Contains).Select(static subject => $"{Accept}{subject}\n");
        var changes = CompareAndRetireKeys(lines, accepted, current, code);
        var text = Comment + string.Concat(kept) + current;
        if (stored.ReplaceLineEndings("\n") != text)
        {
            ThrowIfAny(
                changes, $"These changes to the stored types of {owner} are not safe to deploy:",
                "If a change is harmless for stored data and running nodes, accept it");
#pragma warning disable RS0030 // The file is source code of the application.
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, stored.Contains("\r\n", StringComparison.Ordinal) ? text.ReplaceLineEndings("\r\n") : text);
#pragma warning restore RS0030
        }

        ThrowIfAny(
            losses.FindAll(loss => !accepted.Contains(loss.Subject)), $"These stored types of {owner} lose references when they are read:",
            "If the code restores a reference or does not rely on it, accept its loss");
    }

    private static bool IsAcceptance(string line) => line.TrimStart().StartsWith(Accept, StringComparison.Ordinal);

    private List<TypeChange> CompareAndRetireKeys(string[] lines, HashSet<string> accepted, TypeDescription current, TypeDescriber code)
    {
        try
        {
            var recorded = TypeDescription.Parse(lines.Select(static line => IsAcceptance(line) ? "" : line));
            MessagePackShapes.RetireKeys(recorded, current);
            return
            [
                .. new TypeComparison(recorded, current, code).Run().Where(change => !accepted.Contains(change.Subject))
                    .DistinctBy(static change => change.Message).OrderBy(static change => change.Subject, StringComparer.Ordinal),
            ];
        }
        catch (FormatException malformed)
        {
            throw new StoredTypesException($"{path} is malformed. {malformed.Message} Restore the file of the deployed code.");
        }
    }

    private void ThrowIfAny(List<TypeChange> findings, string heading, string condition)
    {
        string[] lines =
        [
            heading, .. findings.Select(static one => $"- {one.Message}"), $"{condition} by adding its line to {path}:",
            .. findings.Select(static one => Accept + one.Subject).Distinct(),
        ];
        if (findings.Count > 0)
            throw new StoredTypesException(string.Join(Environment.NewLine, lines));
    }
}
