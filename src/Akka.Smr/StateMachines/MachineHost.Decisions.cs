using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.StateMachines;

/// <summary>Runs the <see cref="DecisionPipeline"/> while this replica is the leader of a group that replicates decisions.</summary>
internal sealed partial class MachineHost
{
    private DecisionPipeline? _pipeline;

    private void OnPipelineMessage(IPipelineMessage message)
    {
        switch (message)
        {
            case DecideCommands commands:
                _pipeline?.Add(commands);
                break;
            case ContinueDeciding signal:
                _pipeline?.OnContinue(signal);
                break;
            case DecisionsReturned returned:
                _pipeline?.OnReturned(returned);
                break;
            case StartDeciding start:
                StopPipeline();
                _pipeline = new DecisionPipeline(start, _versions, _entries, _settings, _actor, _log);
                break;
            case StopDeciding:
                StopPipeline();
                break;
        }

        _pipeline?.Run();
    }

    /// <summary>Stops deciding, which also cancels asynchronous handlers.</summary>
    public void StopPipeline()
    {
        _pipeline?.Stop();
        _pipeline = null;
    }
}
