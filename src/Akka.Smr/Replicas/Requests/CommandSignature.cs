using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// The commands of one type that share a serializer, a manifest and a variant, or that fill one property. A member that can run one is
/// assumed to be able to run all.
/// </summary>
internal sealed class CommandSignature(long number, Type type, byte[] head, ulong variant)
{
    /// <summary>The id under which members are asked about this signature; zero for that of a property.</summary>
    public long Number => number;

    public Type Type => type;

    /// <summary>The payload prefix that all these commands share.</summary>
    public ReadOnlySpan<byte> Head => head;

    /// <summary>The <see cref="StateMachines.Decisions.RequiredMessage.Variant"/>, or the id of the property.</summary>
    public ulong Variant => variant;

    public Dictionary<Identity, SupportAnswer> Answers { get; } = [];

    /// <inheritdoc cref="AdmissionFacts.IsAdmitted" />
    public bool IsAdmitted { get; set; }

    /// <summary>The <see cref="AdmissionVerdict.IsConfirmedByAll"/> of the last check.</summary>
    public bool IsConfirmedByAll { get; set; }

    /// <summary>True if no further answer can affect these commands.</summary>
    public bool IsSettled => IsAdmitted && (IsConfirmedByAll || Kept is not { Count: > 0 });

    /// <summary>The <see cref="Values.Code.KeptMembers"/>; null for an event, and until the members are asked.</summary>
    public IReadOnlyList<string>? Kept { get; set; }

    /// <summary>True if the leader need not warn of an objection when it arrives, because only a rejection shows that it matters.</summary>
    public bool IsOfDecision { get; set; }

    /// <summary>True once the leader has logged that it rejects the decisions with such a message.</summary>
    public bool HasWarned { get; set; }

    /// <summary>The admission pass in which this signature was last checked.</summary>
    public long CheckedInPass { get; set; }

    /// <summary>The text of the last check's rejection, which names the member; null if that check did not reject.</summary>
    public string? Objection { get; set; }
}
