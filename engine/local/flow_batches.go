package local

// batches is a list that grows without copying its elements, for use while the mutex is
// held.
type batches[T any] [][]T

const perBatch = 64

func (b *batches[T]) add(x T) {
	last := len(*b) - 1
	if last < 0 || len((*b)[last]) == perBatch {
		*b = append(*b, make([]T, 0, perBatch))
		last++
	}
	(*b)[last] = append((*b)[last], x)
}

// all yields the elements in order.
func (b batches[T]) all(yield func(*T) bool) {
	for _, batch := range b {
		for i := range batch {
			if !yield(&batch[i]) {
				return
			}
		}
	}
}
