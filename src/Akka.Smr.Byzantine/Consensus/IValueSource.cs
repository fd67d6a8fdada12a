namespace Akka.Smr.Byzantine.Consensus;

/// <summary>The paper's functions getValue and valid. The core calls each at most once in a round.</summary>
internal interface IValueSource
{
    Value Create(int round);

    /// <summary>Judges a first proposal. One with a quorum of prevotes is not judged again: honest validators have accepted it.</summary>
    bool IsValid(Value value, int round);
}
