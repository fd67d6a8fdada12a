using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;

namespace Akka.Smr.Values.Canonical;

/// <summary>
/// States which member of an enum has the value 0. The hash of a result omits unset enums, so that such a property can be added. A
/// <see cref="Receipt"/> lists what they stood for instead.
/// </summary>
/// <param name="Subject">The hash of the name of the enum, or of a property of its type.</param>
/// <param name="Name">The hash of the member's stored name; zero if no member has the value.</param>
internal readonly record struct ZeroMember(uint Subject, uint Name)
{
    public const int Bytes = 2 * sizeof(uint);

    /// <summary>Hashes the names. Receipts store the result, so the algorithm cannot change.</summary>
    public static ZeroMember Of(string subject, string? name) => new(Fnv.Hash32(subject), name is null ? 0 : Fnv.Hash32(name));
}
