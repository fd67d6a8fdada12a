using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas;

/// <summary>
/// Commands of one type, written by one serializer under one manifest: who can run one of them can run them all, as far as that can be
/// known before they come.
/// </summary>
internal sealed class CommandSignature(long number, byte[] head)
{
    private readonly Dictionary<Identity, Word> _words = [];

    /// <summary>By which members are asked about it.</summary>
    public long Number => number;

    /// <summary>What the bytes of all of them begin with.</summary>
    public ReadOnlySpan<byte> Head => head;

    /// <summary>
    /// Whether one of them has been let in as vetted in this term. Nobody can take that back: who joins or comes back with a version that does
    /// not know them meets them in the log, and stops there.
    /// </summary>
    public bool IsSettled { get; set; }

    /// <summary>In which turn it was judged last.</summary>
    public long JudgedIn { get; set; }

    /// <summary>Who can't run it, and why; null for nobody that is known.</summary>
    public string? Objection { get; set; }

    /// <summary>What a member has said about it.</summary>
    public Word WordOf(Identity member)
    {
        if (!_words.TryGetValue(member, out var word))
            _words[member] = word = new Word();
        return word;
    }

    /// <summary>A member's word.</summary>
    internal sealed class Word
    {
        private TimeSpan _askAgainAt;
        private TimeSpan? _awaitedUntil;
        private bool _isOld;

        /// <summary>Why it can't; empty if it can, null if it has not said.</summary>
        public string? Objection { get; private set; }

        /// <summary>It has answered.</summary>
        public void Say(string objection) => (Objection, _isOld) = (objection, false);

        /// <summary>It may come back with another version. What it objects to holds until it has been asked again.</summary>
        public void Doubt()
        {
            if (!_isOld)
                (_isOld, _askAgainAt, _awaitedUntil) = (true, TimeSpan.Zero, null);
        }

        /// <summary>Whether it is to be asked now. Who objects is asked again and again, for it may learn.</summary>
        public bool IsToBeAsked(TimeSpan now, TimeSpan patience)
        {
            if (Objection is "" || now < _askAgainAt)
                return false;
            _askAgainAt = now + patience;
            _awaitedUntil ??= _askAgainAt;
            return true;
        }

        /// <summary>Whether its answer is worth waiting for: its first one, or that of another version.</summary>
        public bool IsAwaited(TimeSpan now) => Objection is not "" && (Objection is null || _isOld) && now < _awaitedUntil;
    }
}
