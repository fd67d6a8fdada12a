namespace Akka.Smr.Raft;

/// <summary>
/// Receives the canonical encoding of a replica's protocol state, so that a model checker can recognize equal states. Times are encoded as
/// "expired or pending", never as numbers.
/// </summary>
internal interface IStateWriter
{
    /// <summary>Writes a number.</summary>
    void Write(long value);

    /// <summary>Writes a string.</summary>
    void WriteText(string text);

    /// <summary>
    /// Writes a member's identity. Identities are kept separate from numbers so that members with the same role can be permuted.
    /// </summary>
    void WriteMember(Membership.Identity identity);

    /// <summary>Starts the record of one member. The order of records is irrelevant, and records do not nest.</summary>
    void BeginRecord(Membership.Identity identity);

    /// <summary>Ends the record of one member.</summary>
    void EndRecord();
}
