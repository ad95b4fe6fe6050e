package flow

// Batches is a list that grows without copying its elements, for use while the mutex is
// held.
type Batches[T any] [][]T

// PerBatch is the number of elements of one batch.
const PerBatch = 64

// Add appends an element.
func (b *Batches[T]) Add(x T) {
	last := len(*b) - 1
	if last < 0 || len((*b)[last]) == PerBatch {
		*b = append(*b, make([]T, 0, PerBatch))
		last++
	}
	(*b)[last] = append((*b)[last], x)
}

// All yields the elements in order.
func (b Batches[T]) All(yield func(*T) bool) {
	for _, batch := range b {
		for i := range batch {
			if !yield(&batch[i]) {
				return
			}
		}
	}
}
