using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Parses the static member list. An entry is "n1=akka.tcp://store@10.0.0.1:4051", or just the address, in which case host and port are the
/// name. The address may be followed by "witness" or "priority=2".
/// </summary>
internal static partial class MemberList
{
    private const string Example = "\"n1=akka.tcp://store@10.0.0.1:4051\"";
    private const string PriorityWord = "priority=";

    /// <summary>
    /// Reads any number of members from one text, such as an environment variable. Commas, semicolons or line breaks separate them, and
    /// the text may have the brackets and quotes of a list. Throws <see cref="ConfigurationException"/>, naming the key.
    /// </summary>
    public static IReadOnlyList<MemberAddress> ParseAll(string? text, string key)
    {
        if (text is null)
            return [Parse(text, key)];
        var list = ValueText.Trim(text);
        if (list is ['[', .., ']'])
            list = list[1..^1];
        var entries = Line().Matches(list).Select(static entry => entry.Value.Trim().Trim('"')).Where(static entry => entry.Length > 0);
        return [.. entries.Select(entry => Parse(entry, key))];
    }

    /// <summary>
    /// Explains why a node is not in the list if an entry differs from it only in spelling; otherwise null. Names are case-sensitive, and
    /// Akka.Remote drops messages for any other spelling of its address.
    /// </summary>
    public static string? Misspelling(IReadOnlyList<MemberAddress> members, string nodeName, Address own)
    {
        if (members.Any(member => member.Name == nodeName))
            return null;
        if (members.FirstOrDefault(member => member.Name.Equals(nodeName, StringComparison.OrdinalIgnoreCase)) is { } named)
        {
            return $"this node is named {nodeName}, but the list has {named.Name}, and names are case-sensitive: " +
                "correct the list or akka.smr.node-name";
        }

        return members.FirstOrDefault(member => NodeAddress.IsOtherSpelling(member.Address, own)) is { } listed
            ? $"this node is at {own}, but the list has {listed.Address} for {listed.Name}, and Akka.NET treats these as different " +
              "nodes: use the same system name and host in the list and for this node"
            : null;
    }

    /// <summary>Parses one entry of the list. Throws a <see cref="ConfigurationException"/> that names the key.</summary>
    public static MemberAddress Parse(string? text, string key)
    {
        // HOCON returns null for an object or a list.
        if (text is null)
            throw new ConfigurationException($"{key}: each member must be a single string, as in: {Example}.");

        // An address contains no space or '=', and a name contains no '=' or '/'.
        var scheme = text.IndexOf("://", StringComparison.Ordinal);
        var end = scheme < 0 ? text.Length : scheme + text[scheme..].TakeWhile(c => !char.IsWhiteSpace(c)).Count();
        var at = text.IndexOf('=', 0, end);
        var address = text[(at + 1)..end].Trim();
        if (!Address.TryParse(address, out var parsed))
            throw new ConfigurationException($"{key}: \"{text}\" is not a member, as in: {Example}.");
        var normalized = NodeAddress.Normalize(parsed);
        var entry = new MemberAddress(at < 0 ? NameOf(normalized) : text[..at].Trim(), normalized.ToString());
        foreach (var word in text[end..].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            entry = With(entry, word, key);
        return entry;
    }

    private static MemberAddress With(MemberAddress entry, string word, string key)
    {
        if (word.Equals("witness", StringComparison.OrdinalIgnoreCase))
            return entry with { IsWitness = true };
        if (word.StartsWith(PriorityWord, StringComparison.OrdinalIgnoreCase)
            && byte.TryParse(word[PriorityWord.Length..], out var priority) && priority <= Member.MaxPriority)
        {
            return entry with { Priority = priority };
        }

        throw new ConfigurationException(
            $"{key}: \"{word}\" is not allowed after the address of {entry.Name}. "
            + $"The valid options are witness and priority=0 to priority={Member.MaxPriority}.");
    }

    /// <summary>Returns the default name of a node.</summary>
    public static string NameOf(Address address) => address.Host is null ? address.System : $"{address.Host}:{address.Port}";

    /// <summary>Returns true if an entry has only an address. Such an entry matches the node at that address, whatever its name.</summary>
    public static bool IsNameless(MemberAddress entry) =>
        AddressCache.TryParse(entry.Address, out var address) && NameOf(address) == entry.Name;

    // A name may contain a comma or a semicolon, but an address may not. So an entry ends at the first separator after its address.
    [GeneratedRegex(@"[^,;\s][^\n]*?://[^,;\n]*|[^,;\s][^\n]*")]
    private static partial Regex Line();
}
