using System.Buffers;
using System.Text;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Json.Plain;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Payloads;

/// <summary>
/// The rules in force and the scratch state of one thread. It is the only ambient value of serialization: Akka's serializers and Json.NET's
/// callbacks take no context. Payloads nest, so the class that sets a scratch value also restores it.
/// </summary>
internal sealed class PayloadSession
{
    [ThreadStatic]
    private static PayloadSession? _current;

    private PayloadRules _rules;

    /// <summary>The session of the calling thread.</summary>
    public static PayloadSession Current => _current ??= new PayloadSession();

    /// <summary>The rules in force on the calling thread.</summary>
    public static ref readonly PayloadRules Rules => ref Current._rules;

    /// <summary>The number of payloads that serializers are reading inside each other.</summary>
    public int NestedReads { get; set; }

    /// <summary>The innermost reader that is not disposed yet.</summary>
    public PayloadReader? Reader { get; set; }

    /// <summary>True within <see cref="DeepFailures.Guard"/>.</summary>
    public bool IsGuarded { get; set; }

    /// <summary>The exception that the current guard will throw; null if none. The reader or writer must then go no deeper.</summary>
    public Exception? DeferredFailure { get; set; }

    /// <summary>The members and values that the current read has skipped or lost; null if none.</summary>
    public SkippedMembers? Findings { get; set; }

    /// <summary>True while a caller collects <see cref="LostMembers"/>.</summary>
    public bool ListsLosses { get; set; }

    /// <summary>The members whose values the current read and its nested ones have lost, separated by commas; null if none.</summary>
    public string? LostMembers { get; set; }

    /// <summary>Sorts the collections of the current output; null if they keep their order.</summary>
    public CanonicalOrder? Order { get; set; }

    /// <summary>The member that is about to be written, if it is unset.</summary>
    public string? UnsetMember { get; set; }

    /// <summary>The mark of the collection that is about to be written; see <see cref="StoredComparers"/>.</summary>
    public string? ComparerMark { get; set; }

    /// <summary>True if the current output needs the mark of <see cref="ExtendedContent"/>.</summary>
    public bool HasExtendedContent { get; set; }

    /// <summary>True if the current output has a <see cref="StandIn"/>.</summary>
    public bool HasStandIn { get; set; }

    /// <summary>The uncertain <see cref="UnsetMembers"/> that the current write has omitted so far; null if none.</summary>
    public List<JsonProperty>? Omitted { get; set; }

    /// <summary>The uncertain members that the current write may omit; null for all.</summary>
    public List<JsonProperty>? Omittable { get; set; }

    /// <summary>The buffer of <see cref="UserJson"/>; null while it is in use.</summary>
    public StringBuilder? SpareText { get; set; }

    /// <summary>The buffer of <see cref="PlainJson"/>; null while it is in use.</summary>
    public ArrayBufferWriter<byte>? SpareBytes { get; set; }

    /// <summary>Puts rules in force on the calling thread, until the result is disposed.</summary>
    public static Scope Enter(PayloadRules rules) => new(Current, rules);

    /// <summary>Restores the enclosing rules when it is disposed.</summary>
    internal readonly ref struct Scope
    {
        private readonly PayloadSession _session;
        private readonly PayloadRules _outer;

        public Scope(PayloadSession session, PayloadRules rules)
        {
            (_session, _outer) = (session, session._rules);
            session._rules = rules;
        }

        public void Dispose() => _session._rules = _outer;
    }
}
