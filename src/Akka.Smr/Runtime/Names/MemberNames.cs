using System.Text;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Runtime.Names;

/// <summary>
/// Maps the member names that users choose to the numeric ids of the Raft core. The id is a hash of the name, so it is the same on every
/// node and never changes. The Raft configuration stores name and address together in the member's address field.
/// </summary>
internal static class MemberNames
{
    private const char Separator = '|';

    /// <summary>Returns the member's id, which is positive and depends only on the name.</summary>
    public static MemberId IdOf(string name)
    {
        // The final multiplication lets a difference in the last character affect all bits.
        var hash = Fnv.Hash64(Encoding.UTF8.GetBytes(name));
        hash ^= hash >> 32;
        hash *= 0x9E3779B97F4A7C15UL;
        var id = (long)(hash >> 1);
        return new MemberId(id == 0 ? 1 : id);
    }

    /// <summary>Combines a name and an address into the value of the member's address field.</summary>
    public static string AddressField(string name, string address) => $"{name}{Separator}{address}";

    /// <summary>Returns the name from a member's address field.</summary>
    public static string NameOf(Member member) => Split(member.Address).Name;

    /// <summary>Returns the address from a member's address field; empty if it has none.</summary>
    public static string AddressOf(Member member) => Split(member.Address).Address;

    private static (string Name, string Address) Split(string line)
    {
        var at = line.IndexOf(Separator, StringComparison.Ordinal);
        return at < 0 ? (line, "") : (line[..at], line[(at + 1)..]);
    }
}
