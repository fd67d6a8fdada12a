using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Clients;

/// <summary>Collects the status of all validators, and verifies their evidence.</summary>
internal sealed class StatusSurvey(
    Signatures signatures, TaskCompletionSource<IReadOnlyList<ValidatorStatus>> completion, TimeSpan deadline)
    : INoSerializationVerificationNeeded
{
    private const int MaxEvidence = 100;

    private readonly Dictionary<VerifyingKey, ValidatorStatus> _answers = [];

    public TimeSpan Deadline => deadline;

    public void Add(VerifyingKey validator, Wire.Status status, IReadOnlyList<Membership> known)
    {
        if (_answers.ContainsKey(validator))
            return;
        List<ValidatorEvidence> verified = [];
        foreach (var evidence in status.Evidence.TakeLast(MaxEvidence))
        {
            try
            {
                verified.Add(ValidatorEvidence.Verify(evidence, signatures, known));
            }
            catch (Exception thrown) when (WireCodec.IsMalformed(thrown))
            {
                status.Problem = $"Its evidence is invalid. {thrown.Message}";
            }
        }

        _answers[validator] = ValidatorStatus.From(validator.Name, status, verified, known[^1]);
    }

    public bool IsComplete(Membership membership) => membership.Validators.All(_answers.ContainsKey);

    public void Finish(Membership membership, INetwork network) => completion.TrySetResult(
    [
        .. membership.Validators.Select(key => _answers.GetValueOrDefault(key)
            ?? new ValidatorStatus { Name = key.Name, Problem = network.ProblemOf(key) ?? "It has not answered." }),
    ]);
}
